apiVersion: v1
items:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      k8s.ovn.org/host-cidrs: '["10.0.32.10/24"]'
      k8s.ovn.org/l3-gateway-config: '{"default":{"mode":"shared","bridge-id":"br-ex","interface-id":"br-ex_master-0.shop.example.com","ip-addresses":["10.0.32.10/24"],"next-hops":["10.0.32.1"],"node-port-enable":"true","vlan-id":"0"}}'
      k8s.ovn.org/node-chassis-id: 857798b8-2d82-5b95-94fd-95f1c1861fee
      k8s.ovn.org/node-encap-ips: '["10.0.32.10"]'
      k8s.ovn.org/node-id: "2"
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.32.10/24"}'
      k8s.ovn.org/node-subnets: '{"default":["10.128.0.0/23"]}'
      k8s.ovn.org/remote-zone-migrated: master-0.shop.example.com
      k8s.ovn.org/zone-name: master-0.shop.example.com
      machine.openshift.io/machine: openshift-machine-api/shop-9xk4t-master-0
      machineconfiguration.openshift.io/controlPlaneTopology: HighlyAvailable
      machineconfiguration.openshift.io/currentConfig: rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/desiredConfig: rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/desiredDrain: uncordon-rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/lastAppliedDrain: uncordon-rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/lastSyncedControllerConfigResourceVersion: "48211"
      machineconfiguration.openshift.io/reason: ""
      machineconfiguration.openshift.io/state: Done
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: master-0.shop.example.com
      kubernetes.io/os: linux
      node-role.kubernetes.io/control-plane: ""
      node-role.kubernetes.io/master: ""
      node.openshift.io/os_id: rhel
    name: master-0.shop.example.com
    resourceVersion: "1137"
    uid: c8ff4b01-4bcb-5d1e-95b8-05c1b77799dc
  spec:
    taints:
    - effect: NoSchedule
      key: node-role.kubernetes.io/master
  status:
    addresses:
    - address: 10.0.32.10
      type: InternalIP
    - address: master-0.shop.example.com
      type: Hostname
    allocatable:
      cpu: 3500m
      ephemeral-storage: "114345831029"
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 14930228Ki
      pods: "250"
    capacity:
      cpu: "4"
      ephemeral-storage: 125238252Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 16081204Ki
      pods: "250"
    conditions:
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:00:00Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:00:00Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:00:00Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:00:24Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    features:
      supplementalGroupsPolicy: true
    images:
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:5463f3e664c28e1586b2792acb65546cea2afc2793a7ad369aad816bfc763d5e
      sizeBytes: 1294310211
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      sizeBytes: 1121043321
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      sizeBytes: 812331907
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      sizeBytes: 402233110
    nodeInfo:
      architecture: amd64
      bootID: 4802262a-4678-5993-9c4f-83a910389911
      containerRuntimeVersion: cri-o://1.35.1-3.rhaos4.22.gitd2f1a7c.el9
      kernelVersion: 5.14.0-687.12.1.el9_8.x86_64
      kubeProxyVersion: ""
      kubeletVersion: v1.35.2
      machineID: ea96fbc4f914166131d559aa27aa644e
      operatingSystem: linux
      osImage: Red Hat Enterprise Linux CoreOS 9.8.20260210-0 (Plow)
      swap:
        capacity: 0
      systemUUID: 3309e9fb-10b3-59e0-9f8a-16769f94e645
    runtimeHandlers:
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: ""
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: runc
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      k8s.ovn.org/host-cidrs: '["10.0.32.11/24"]'
      k8s.ovn.org/l3-gateway-config: '{"default":{"mode":"shared","bridge-id":"br-ex","interface-id":"br-ex_master-1.shop.example.com","ip-addresses":["10.0.32.11/24"],"next-hops":["10.0.32.1"],"node-port-enable":"true","vlan-id":"0"}}'
      k8s.ovn.org/node-chassis-id: a7533f81-e324-5b76-8833-db7126555bb0
      k8s.ovn.org/node-encap-ips: '["10.0.32.11"]'
      k8s.ovn.org/node-id: "3"
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.32.11/24"}'
      k8s.ovn.org/node-subnets: '{"default":["10.129.0.0/23"]}'
      k8s.ovn.org/remote-zone-migrated: master-1.shop.example.com
      k8s.ovn.org/zone-name: master-1.shop.example.com
      machine.openshift.io/machine: openshift-machine-api/shop-9xk4t-master-1
      machineconfiguration.openshift.io/controlPlaneTopology: HighlyAvailable
      machineconfiguration.openshift.io/currentConfig: rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/desiredConfig: rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/desiredDrain: uncordon-rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/lastAppliedDrain: uncordon-rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/lastSyncedControllerConfigResourceVersion: "48211"
      machineconfiguration.openshift.io/reason: ""
      machineconfiguration.openshift.io/state: Done
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-02-01T08:01:01Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: master-1.shop.example.com
      kubernetes.io/os: linux
      node-role.kubernetes.io/control-plane: ""
      node-role.kubernetes.io/master: ""
      node.openshift.io/os_id: rhel
    name: master-1.shop.example.com
    resourceVersion: "1274"
    uid: 598e95c1-08e4-56db-965a-b8588e414fcf
  spec:
    taints:
    - effect: NoSchedule
      key: node-role.kubernetes.io/master
  status:
    addresses:
    - address: 10.0.32.11
      type: InternalIP
    - address: master-1.shop.example.com
      type: Hostname
    allocatable:
      cpu: 3500m
      ephemeral-storage: "114345831029"
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 14930228Ki
      pods: "250"
    capacity:
      cpu: "4"
      ephemeral-storage: 125238252Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 16081204Ki
      pods: "250"
    conditions:
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:01:01Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:01:01Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:01:01Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:01:25Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    features:
      supplementalGroupsPolicy: true
    images:
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:5463f3e664c28e1586b2792acb65546cea2afc2793a7ad369aad816bfc763d5e
      sizeBytes: 1294310211
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      sizeBytes: 1121043321
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      sizeBytes: 812331907
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      sizeBytes: 402233110
    nodeInfo:
      architecture: amd64
      bootID: 7bd4d1af-5e83-54aa-9785-49a4b1858807
      containerRuntimeVersion: cri-o://1.35.1-3.rhaos4.22.gitd2f1a7c.el9
      kernelVersion: 5.14.0-687.12.1.el9_8.x86_64
      kubeProxyVersion: ""
      kubeletVersion: v1.35.2
      machineID: c7fab125c2acd459b5a748a44809211e
      operatingSystem: linux
      osImage: Red Hat Enterprise Linux CoreOS 9.8.20260210-0 (Plow)
      swap:
        capacity: 0
      systemUUID: eeceb68e-87c6-5cb1-bbb6-fac52347524a
    runtimeHandlers:
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: ""
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: runc
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      k8s.ovn.org/host-cidrs: '["10.0.32.12/24"]'
      k8s.ovn.org/l3-gateway-config: '{"default":{"mode":"shared","bridge-id":"br-ex","interface-id":"br-ex_master-2.shop.example.com","ip-addresses":["10.0.32.12/24"],"next-hops":["10.0.32.1"],"node-port-enable":"true","vlan-id":"0"}}'
      k8s.ovn.org/node-chassis-id: af8eed31-84ee-5595-825f-a85b805c98c0
      k8s.ovn.org/node-encap-ips: '["10.0.32.12"]'
      k8s.ovn.org/node-id: "4"
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.32.12/24"}'
      k8s.ovn.org/node-subnets: '{"default":["10.130.0.0/23"]}'
      k8s.ovn.org/remote-zone-migrated: master-2.shop.example.com
      k8s.ovn.org/zone-name: master-2.shop.example.com
      machine.openshift.io/machine: openshift-machine-api/shop-9xk4t-master-2
      machineconfiguration.openshift.io/controlPlaneTopology: HighlyAvailable
      machineconfiguration.openshift.io/currentConfig: rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/desiredConfig: rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/desiredDrain: uncordon-rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/lastAppliedDrain: uncordon-rendered-master-ecb0a6e866d3abdddec585793c779faf
      machineconfiguration.openshift.io/lastSyncedControllerConfigResourceVersion: "48211"
      machineconfiguration.openshift.io/reason: ""
      machineconfiguration.openshift.io/state: Done
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-02-01T08:02:02Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: master-2.shop.example.com
      kubernetes.io/os: linux
      node-role.kubernetes.io/control-plane: ""
      node-role.kubernetes.io/master: ""
      node.openshift.io/os_id: rhel
    name: master-2.shop.example.com
    resourceVersion: "1411"
    uid: 3d0db364-ab33-590c-820d-d82dd316159b
  spec:
    taints:
    - effect: NoSchedule
      key: node-role.kubernetes.io/master
  status:
    addresses:
    - address: 10.0.32.12
      type: InternalIP
    - address: master-2.shop.example.com
      type: Hostname
    allocatable:
      cpu: 3500m
      ephemeral-storage: "114345831029"
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 14930228Ki
      pods: "250"
    capacity:
      cpu: "4"
      ephemeral-storage: 125238252Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 16081204Ki
      pods: "250"
    conditions:
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:02:02Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:02:02Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:02:02Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:02:26Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    features:
      supplementalGroupsPolicy: true
    images:
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:5463f3e664c28e1586b2792acb65546cea2afc2793a7ad369aad816bfc763d5e
      sizeBytes: 1294310211
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      sizeBytes: 1121043321
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      sizeBytes: 812331907
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      sizeBytes: 402233110
    nodeInfo:
      architecture: amd64
      bootID: fcbfc120-40a6-5780-bfde-e9dbc4c21e96
      containerRuntimeVersion: cri-o://1.35.1-3.rhaos4.22.gitd2f1a7c.el9
      kernelVersion: 5.14.0-687.12.1.el9_8.x86_64
      kubeProxyVersion: ""
      kubeletVersion: v1.35.2
      machineID: 8d6ac11ecb024a5bca95ef80ad4d9b5a
      operatingSystem: linux
      osImage: Red Hat Enterprise Linux CoreOS 9.8.20260210-0 (Plow)
      swap:
        capacity: 0
      systemUUID: cb812c09-6252-5267-b327-5fc75b8aba2c
    runtimeHandlers:
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: ""
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: runc
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      k8s.ovn.org/host-cidrs: '["10.0.32.13/24"]'
      k8s.ovn.org/l3-gateway-config: '{"default":{"mode":"shared","bridge-id":"br-ex","interface-id":"br-ex_worker-0.shop.example.com","ip-addresses":["10.0.32.13/24"],"next-hops":["10.0.32.1"],"node-port-enable":"true","vlan-id":"0"}}'
      k8s.ovn.org/node-chassis-id: 0e809c98-d2ab-50a7-9227-36ccda0e1490
      k8s.ovn.org/node-encap-ips: '["10.0.32.13"]'
      k8s.ovn.org/node-id: "5"
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.32.13/24"}'
      k8s.ovn.org/node-subnets: '{"default":["10.131.0.0/23"]}'
      k8s.ovn.org/remote-zone-migrated: worker-0.shop.example.com
      k8s.ovn.org/zone-name: worker-0.shop.example.com
      machine.openshift.io/machine: openshift-machine-api/shop-9xk4t-worker-0
      machineconfiguration.openshift.io/controlPlaneTopology: HighlyAvailable
      machineconfiguration.openshift.io/currentConfig: rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/desiredConfig: rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/desiredDrain: uncordon-rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/lastAppliedDrain: uncordon-rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/lastSyncedControllerConfigResourceVersion: "48211"
      machineconfiguration.openshift.io/reason: ""
      machineconfiguration.openshift.io/state: Done
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-02-01T08:03:03Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: worker-0.shop.example.com
      kubernetes.io/os: linux
      node-role.kubernetes.io/worker: ""
      node.openshift.io/os_id: rhel
    name: worker-0.shop.example.com
    resourceVersion: "1548"
    uid: cdff2c01-8873-5bd0-8f05-93dc562f8295
  spec: {}
  status:
    addresses:
    - address: 10.0.32.13
      type: InternalIP
    - address: worker-0.shop.example.com
      type: Hostname
    allocatable:
      cpu: 7500m
      ephemeral-storage: "114345831029"
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 31316836Ki
      pods: "250"
    capacity:
      cpu: "8"
      ephemeral-storage: 125238252Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 32467812Ki
      pods: "250"
    conditions:
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:03:03Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:03:03Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:03:03Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:03:27Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    features:
      supplementalGroupsPolicy: true
    images:
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:5463f3e664c28e1586b2792acb65546cea2afc2793a7ad369aad816bfc763d5e
      sizeBytes: 1294310211
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      sizeBytes: 1121043321
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      sizeBytes: 812331907
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      sizeBytes: 402233110
    nodeInfo:
      architecture: amd64
      bootID: e2277bd3-d2c6-566c-a6f2-3864fc400f18
      containerRuntimeVersion: cri-o://1.35.1-3.rhaos4.22.gitd2f1a7c.el9
      kernelVersion: 5.14.0-687.12.1.el9_8.x86_64
      kubeProxyVersion: ""
      kubeletVersion: v1.35.2
      machineID: ea5d30effbb5304d42146c0f31044be4
      operatingSystem: linux
      osImage: Red Hat Enterprise Linux CoreOS 9.8.20260210-0 (Plow)
      swap:
        capacity: 0
      systemUUID: a70d3e03-c675-58b2-95d1-3a25d8e9981e
    runtimeHandlers:
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: ""
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: runc
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      k8s.ovn.org/host-cidrs: '["10.0.32.14/24"]'
      k8s.ovn.org/l3-gateway-config: '{"default":{"mode":"shared","bridge-id":"br-ex","interface-id":"br-ex_worker-1.shop.example.com","ip-addresses":["10.0.32.14/24"],"next-hops":["10.0.32.1"],"node-port-enable":"true","vlan-id":"0"}}'
      k8s.ovn.org/node-chassis-id: a6ce1d50-dd27-562b-8dd4-dedbdd65d9b4
      k8s.ovn.org/node-encap-ips: '["10.0.32.14"]'
      k8s.ovn.org/node-id: "6"
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.32.14/24"}'
      k8s.ovn.org/node-subnets: '{"default":["10.132.0.0/23"]}'
      k8s.ovn.org/remote-zone-migrated: worker-1.shop.example.com
      k8s.ovn.org/zone-name: worker-1.shop.example.com
      machine.openshift.io/machine: openshift-machine-api/shop-9xk4t-worker-1
      machineconfiguration.openshift.io/controlPlaneTopology: HighlyAvailable
      machineconfiguration.openshift.io/currentConfig: rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/desiredConfig: rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/desiredDrain: uncordon-rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/lastAppliedDrain: uncordon-rendered-worker-cd24cff1ab9dd229b1dd20f11938f8ae
      machineconfiguration.openshift.io/lastSyncedControllerConfigResourceVersion: "48211"
      machineconfiguration.openshift.io/reason: ""
      machineconfiguration.openshift.io/state: Done
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-02-01T08:04:04Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: worker-1.shop.example.com
      kubernetes.io/os: linux
      node-role.kubernetes.io/worker: ""
      node.openshift.io/os_id: rhel
    name: worker-1.shop.example.com
    resourceVersion: "1685"
    uid: da8a7e9d-b0b5-5623-b89d-ec1b939a7104
  spec: {}
  status:
    addresses:
    - address: 10.0.32.14
      type: InternalIP
    - address: worker-1.shop.example.com
      type: Hostname
    allocatable:
      cpu: 7500m
      ephemeral-storage: "114345831029"
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 31316836Ki
      pods: "250"
    capacity:
      cpu: "8"
      ephemeral-storage: 125238252Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 32467812Ki
      pods: "250"
    conditions:
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:04:04Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:04:04Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:04:04Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:04:28Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    features:
      supplementalGroupsPolicy: true
    images:
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:5463f3e664c28e1586b2792acb65546cea2afc2793a7ad369aad816bfc763d5e
      sizeBytes: 1294310211
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      sizeBytes: 1121043321
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      sizeBytes: 812331907
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      sizeBytes: 402233110
    nodeInfo:
      architecture: amd64
      bootID: ca3efdbd-91b0-5ec9-8717-5ba4c0e84dfe
      containerRuntimeVersion: cri-o://1.35.1-3.rhaos4.22.gitd2f1a7c.el9
      kernelVersion: 5.14.0-687.12.1.el9_8.x86_64
      kubeProxyVersion: ""
      kubeletVersion: v1.35.2
      machineID: 0e4eced60119e59cc54eaf897dd8c676
      operatingSystem: linux
      osImage: Red Hat Enterprise Linux CoreOS 9.8.20260210-0 (Plow)
      swap:
        capacity: 0
      systemUUID: f2a1e897-1302-5a92-9ede-fcc00b3374c1
    runtimeHandlers:
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: ""
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: runc
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      k8s.ovn.org/host-cidrs: '["10.0.32.15/24"]'
      k8s.ovn.org/l3-gateway-config: '{"default":{"mode":"shared","bridge-id":"br-ex","interface-id":"br-ex_infra-0.shop.example.com","ip-addresses":["10.0.32.15/24"],"next-hops":["10.0.32.1"],"node-port-enable":"true","vlan-id":"0"}}'
      k8s.ovn.org/node-chassis-id: dc05ca24-7d34-5752-abbc-8a26569086a6
      k8s.ovn.org/node-encap-ips: '["10.0.32.15"]'
      k8s.ovn.org/node-id: "7"
      k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.32.15/24"}'
      k8s.ovn.org/node-subnets: '{"default":["10.133.0.0/23"]}'
      k8s.ovn.org/remote-zone-migrated: infra-0.shop.example.com
      k8s.ovn.org/zone-name: infra-0.shop.example.com
      machine.openshift.io/machine: openshift-machine-api/shop-9xk4t-infra-0
      machineconfiguration.openshift.io/controlPlaneTopology: HighlyAvailable
      machineconfiguration.openshift.io/currentConfig: rendered-infra-1acda920458a59404e48f258177cd778
      machineconfiguration.openshift.io/desiredConfig: rendered-infra-1acda920458a59404e48f258177cd778
      machineconfiguration.openshift.io/desiredDrain: drain-rendered-infra-1acda920458a59404e48f258177cd778
      machineconfiguration.openshift.io/lastAppliedDrain: uncordon-rendered-infra-1acda920458a59404e48f258177cd778
      machineconfiguration.openshift.io/lastSyncedControllerConfigResourceVersion: "48211"
      machineconfiguration.openshift.io/reason: ""
      machineconfiguration.openshift.io/state: Working
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-02-01T08:05:05Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: infra-0.shop.example.com
      kubernetes.io/os: linux
      node-role.kubernetes.io/infra: ""
      node-role.kubernetes.io/worker: ""
      node.openshift.io/os_id: rhel
    name: infra-0.shop.example.com
    resourceVersion: "1822"
    uid: 06174c68-c7f8-5eb3-830c-c5f46b0e000b
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      timeAdded: "2026-03-01T07:40:00Z"
    unschedulable: true
  status:
    addresses:
    - address: 10.0.32.15
      type: InternalIP
    - address: infra-0.shop.example.com
      type: Hostname
    allocatable:
      cpu: 7500m
      ephemeral-storage: "114345831029"
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 31316836Ki
      pods: "250"
    capacity:
      cpu: "8"
      ephemeral-storage: 125238252Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 32467812Ki
      pods: "250"
    conditions:
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:05:05Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:05:05Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:05:05Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-03-01T07:57:30Z"
      lastTransitionTime: "2026-02-01T08:05:29Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    features:
      supplementalGroupsPolicy: true
    images:
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:5463f3e664c28e1586b2792acb65546cea2afc2793a7ad369aad816bfc763d5e
      sizeBytes: 1294310211
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      sizeBytes: 1121043321
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      sizeBytes: 812331907
    - names:
      - quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      sizeBytes: 402233110
    nodeInfo:
      architecture: amd64
      bootID: 9c73d83f-7c8e-57b5-9ec6-4a1d2c57e320
      containerRuntimeVersion: cri-o://1.35.1-3.rhaos4.22.gitd2f1a7c.el9
      kernelVersion: 5.14.0-687.12.1.el9_8.x86_64
      kubeProxyVersion: ""
      kubeletVersion: v1.35.2
      machineID: 00c38228dbb37be2e5ac1ce14051e6d6
      operatingSystem: linux
      osImage: Red Hat Enterprise Linux CoreOS 9.8.20260210-0 (Plow)
      swap:
        capacity: 0
      systemUUID: f5b3ac17-351a-5df3-836f-82186719071d
    runtimeHandlers:
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: ""
    - features:
        recursiveReadOnlyMounts: true
        userNamespaces: true
      name: runc
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: kube-apiserver
      kubernetes.io/config.hash: 49d10d5dfc26d515d589c977aff95438
      kubernetes.io/config.mirror: 49d10d5dfc26d515d589c977aff95438
      kubernetes.io/config.seen: "2026-02-01T08:04:57Z"
      kubernetes.io/config.source: file
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:05:00Z"
    generation: 1
    labels:
      apiserver: "true"
      app: openshift-kube-apiserver
      revision: "9"
    name: kube-apiserver-master-0.shop.example.com
    namespace: openshift-kube-apiserver
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: master-0.shop.example.com
      uid: c8ff4b01-4bcb-5d1e-95b8-05c1b77799dc
    resourceVersion: "1959"
    uid: fbc09517-9726-5839-8e66-5df48f90c1fa
  spec:
    containers:
    - args:
      - exec watch-termination hyperkube kube-apiserver
      command:
      - /bin/bash
      - -ec
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:0fec837cc3cf3cf1fb3a709feab7888ab01d141721549d31caf9b2aa38e9962f
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: livez?exclude=etcd
          port: 6443
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      name: kube-apiserver
      ports:
      - containerPort: 6443
        hostPort: 6443
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: readyz
          port: 6443
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 265m
          memory: 1Gi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /etc/kubernetes/static-pod-resources
        name: resource-dir
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:77824699cffa509516b23b8c88d933c394bea2af0213697ed367fc26e6d0215d
      imagePullPolicy: IfNotPresent
      name: kube-apiserver-check-endpoints
      resources:
        requests:
          cpu: 10m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-0.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 135
    tolerations:
    - effect: NoExecute
      operator: Exists
    volumes:
    - hostPath:
        path: /etc/kubernetes/static-pod-resources/kube-apiserver-pod-9
        type: ""
      name: resource-dir
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:05:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:05:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:05:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:05:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:05:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 265m
        memory: 1Gi
      containerID: cri-o://82350cbc554f20114f674fd63c174540e4ae66488b6cb96cf2ca929fc16e227c
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:0fec837cc3cf3cf1fb3a709feab7888ab01d141721549d31caf9b2aa38e9962f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:847a912f34b2d513c4c50c87125c92bbb803a736c552187a9d95c7291e503b7a
      lastState: {}
      name: kube-apiserver
      ready: true
      resources:
        requests:
          cpu: 265m
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:05:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /etc/kubernetes/static-pod-resources
        name: resource-dir
    - allocatedResources:
        cpu: 10m
        memory: 50Mi
      containerID: cri-o://0943d940295b198e4e01409614b487e3903d893c2175d52b41c264cf4b8305fe
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:77824699cffa509516b23b8c88d933c394bea2af0213697ed367fc26e6d0215d
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:7f1ca6efd43b9da151912c133a7302e8a35ba22a9f8e0204324368b57584cd0a
      lastState: {}
      name: kube-apiserver-check-endpoints
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:05:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.0.32.10
    hostIPs:
    - ip: 10.0.32.10
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.10
    podIPs:
    - ip: 10.0.32.10
    qosClass: Burstable
    startTime: "2026-02-01T08:05:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:08:20Z"
    generation: 1
    labels:
      app: guard
    name: etcd-guard-master-0.shop.example.com
    namespace: openshift-etcd
    resourceVersion: "2096"
    uid: 600abc6e-0249-58f3-91ce-b9dca66ea0aa
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchExpressions:
            - key: app
              operator: In
              values:
              - guard
          topologyKey: kubernetes.io/hostname
    containers:
    - args:
      - -c
      - trap 'exit 0' TERM; sleep infinity & wait
      command:
      - /bin/bash
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:ead5022d0bb5027641427f4d4c01a8bfba4aba290d18576ed5f6a85040927eaa
      imagePullPolicy: IfNotPresent
      name: guard
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: readyz
          port: 9980
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 10m
          memory: 5Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-3acc4
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostname: guard-master-0
    nodeName: master-0.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 3
    tolerations:
    - effect: NoSchedule
      key: node-role.kubernetes.io/master
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    volumes:
    - name: kube-api-access-3acc4
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:08:23Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:08:23Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:08:34Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:08:34Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:08:20Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 5Mi
      containerID: cri-o://2be081e31fc603ff2858ae648adf631b052f23aafa1db7f1a597eec31f008930
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:ead5022d0bb5027641427f4d4c01a8bfba4aba290d18576ed5f6a85040927eaa
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:8e95ffba8d6ab2d9d743b38baf6e13755cf5b8ae20cd2732b75e3b571045abd4
      lastState: {}
      name: guard
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 5Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:08:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-3acc4
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.10
    hostIPs:
    - ip: 10.0.32.10
    observedGeneration: 1
    phase: Running
    podIP: 10.128.0.7
    podIPs:
    - ip: 10.128.0.7
    qosClass: Burstable
    startTime: "2026-02-01T08:08:21Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: kube-apiserver
      kubernetes.io/config.hash: 96143a15c5c87d719e904e27d550563f
      kubernetes.io/config.mirror: 96143a15c5c87d719e904e27d550563f
      kubernetes.io/config.seen: "2026-02-01T08:08:57Z"
      kubernetes.io/config.source: file
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:09:00Z"
    generation: 1
    labels:
      apiserver: "true"
      app: openshift-kube-apiserver
      revision: "9"
    name: kube-apiserver-master-1.shop.example.com
    namespace: openshift-kube-apiserver
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: master-1.shop.example.com
      uid: 598e95c1-08e4-56db-965a-b8588e414fcf
    resourceVersion: "2233"
    uid: b5aadcbe-a50a-5ead-9267-4a6f81cfe7f2
  spec:
    containers:
    - args:
      - exec watch-termination hyperkube kube-apiserver
      command:
      - /bin/bash
      - -ec
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:0fec837cc3cf3cf1fb3a709feab7888ab01d141721549d31caf9b2aa38e9962f
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: livez?exclude=etcd
          port: 6443
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      name: kube-apiserver
      ports:
      - containerPort: 6443
        hostPort: 6443
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: readyz
          port: 6443
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 265m
          memory: 1Gi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /etc/kubernetes/static-pod-resources
        name: resource-dir
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:77824699cffa509516b23b8c88d933c394bea2af0213697ed367fc26e6d0215d
      imagePullPolicy: IfNotPresent
      name: kube-apiserver-check-endpoints
      resources:
        requests:
          cpu: 10m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-1.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 135
    tolerations:
    - effect: NoExecute
      operator: Exists
    volumes:
    - hostPath:
        path: /etc/kubernetes/static-pod-resources/kube-apiserver-pod-9
        type: ""
      name: resource-dir
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:09:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:09:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:09:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:09:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:09:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 265m
        memory: 1Gi
      containerID: cri-o://b52a07912d2208819911163353e2ee070126f35c037ebd1e26ffba1c6c491d2a
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:0fec837cc3cf3cf1fb3a709feab7888ab01d141721549d31caf9b2aa38e9962f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:847a912f34b2d513c4c50c87125c92bbb803a736c552187a9d95c7291e503b7a
      lastState: {}
      name: kube-apiserver
      ready: true
      resources:
        requests:
          cpu: 265m
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:09:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /etc/kubernetes/static-pod-resources
        name: resource-dir
    - allocatedResources:
        cpu: 10m
        memory: 50Mi
      containerID: cri-o://19803ace8265cb317c3f3073178d9f636a0f9eb1ed75147399936398b28bf964
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:77824699cffa509516b23b8c88d933c394bea2af0213697ed367fc26e6d0215d
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:7f1ca6efd43b9da151912c133a7302e8a35ba22a9f8e0204324368b57584cd0a
      lastState: {}
      name: kube-apiserver-check-endpoints
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:09:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.0.32.11
    hostIPs:
    - ip: 10.0.32.11
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.11
    podIPs:
    - ip: 10.0.32.11
    qosClass: Burstable
    startTime: "2026-02-01T08:09:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:12:20Z"
    generation: 1
    labels:
      app: guard
    name: etcd-guard-master-1.shop.example.com
    namespace: openshift-etcd
    resourceVersion: "2370"
    uid: 30003109-330e-5345-b691-2045f5d059aa
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchExpressions:
            - key: app
              operator: In
              values:
              - guard
          topologyKey: kubernetes.io/hostname
    containers:
    - args:
      - -c
      - trap 'exit 0' TERM; sleep infinity & wait
      command:
      - /bin/bash
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:ead5022d0bb5027641427f4d4c01a8bfba4aba290d18576ed5f6a85040927eaa
      imagePullPolicy: IfNotPresent
      name: guard
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: readyz
          port: 9980
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 10m
          memory: 5Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-aaaa8
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostname: guard-master-1
    nodeName: master-1.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 3
    tolerations:
    - effect: NoSchedule
      key: node-role.kubernetes.io/master
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    volumes:
    - name: kube-api-access-aaaa8
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:12:23Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:12:23Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:12:34Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:12:34Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:12:20Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 5Mi
      containerID: cri-o://f3c94e0fbf89d4ed801799af8a786d13f063a03ad1df65753f5375bb704416e5
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:ead5022d0bb5027641427f4d4c01a8bfba4aba290d18576ed5f6a85040927eaa
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:8e95ffba8d6ab2d9d743b38baf6e13755cf5b8ae20cd2732b75e3b571045abd4
      lastState: {}
      name: guard
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 5Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:12:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-aaaa8
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.11
    hostIPs:
    - ip: 10.0.32.11
    observedGeneration: 1
    phase: Running
    podIP: 10.129.0.9
    podIPs:
    - ip: 10.129.0.9
    qosClass: Burstable
    startTime: "2026-02-01T08:12:21Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: kube-apiserver
      kubernetes.io/config.hash: ff18b445a25defb1385f4057360c9805
      kubernetes.io/config.mirror: ff18b445a25defb1385f4057360c9805
      kubernetes.io/config.seen: "2026-02-01T08:12:57Z"
      kubernetes.io/config.source: file
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:13:00Z"
    generation: 1
    labels:
      apiserver: "true"
      app: openshift-kube-apiserver
      revision: "9"
    name: kube-apiserver-master-2.shop.example.com
    namespace: openshift-kube-apiserver
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: master-2.shop.example.com
      uid: 3d0db364-ab33-590c-820d-d82dd316159b
    resourceVersion: "2507"
    uid: a0f0d4b0-1d1d-598b-b5c4-06c965712499
  spec:
    containers:
    - args:
      - exec watch-termination hyperkube kube-apiserver
      command:
      - /bin/bash
      - -ec
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:0fec837cc3cf3cf1fb3a709feab7888ab01d141721549d31caf9b2aa38e9962f
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: livez?exclude=etcd
          port: 6443
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      name: kube-apiserver
      ports:
      - containerPort: 6443
        hostPort: 6443
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: readyz
          port: 6443
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 265m
          memory: 1Gi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /etc/kubernetes/static-pod-resources
        name: resource-dir
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:77824699cffa509516b23b8c88d933c394bea2af0213697ed367fc26e6d0215d
      imagePullPolicy: IfNotPresent
      name: kube-apiserver-check-endpoints
      resources:
        requests:
          cpu: 10m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-2.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 135
    tolerations:
    - effect: NoExecute
      operator: Exists
    volumes:
    - hostPath:
        path: /etc/kubernetes/static-pod-resources/kube-apiserver-pod-9
        type: ""
      name: resource-dir
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 265m
        memory: 1Gi
      containerID: cri-o://8ef47ba96f0a495b1c3eb246337d6b79e1f596cc84b9245e10cd707aca69947b
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:0fec837cc3cf3cf1fb3a709feab7888ab01d141721549d31caf9b2aa38e9962f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:847a912f34b2d513c4c50c87125c92bbb803a736c552187a9d95c7291e503b7a
      lastState: {}
      name: kube-apiserver
      ready: true
      resources:
        requests:
          cpu: 265m
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:13:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /etc/kubernetes/static-pod-resources
        name: resource-dir
    - allocatedResources:
        cpu: 10m
        memory: 50Mi
      containerID: cri-o://1e52ef86066d375b4ae06c6fb86b6f0e8eb476eb5fa234e335a991313d9f6f6c
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:77824699cffa509516b23b8c88d933c394bea2af0213697ed367fc26e6d0215d
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:7f1ca6efd43b9da151912c133a7302e8a35ba22a9f8e0204324368b57584cd0a
      lastState: {}
      name: kube-apiserver-check-endpoints
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:13:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.0.32.12
    hostIPs:
    - ip: 10.0.32.12
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.12
    podIPs:
    - ip: 10.0.32.12
    qosClass: Burstable
    startTime: "2026-02-01T08:13:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:16:20Z"
    generation: 1
    labels:
      app: guard
    name: etcd-guard-master-2.shop.example.com
    namespace: openshift-etcd
    resourceVersion: "2644"
    uid: e2b4345a-e840-5414-84e0-f87c43258f7b
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchExpressions:
            - key: app
              operator: In
              values:
              - guard
          topologyKey: kubernetes.io/hostname
    containers:
    - args:
      - -c
      - trap 'exit 0' TERM; sleep infinity & wait
      command:
      - /bin/bash
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:ead5022d0bb5027641427f4d4c01a8bfba4aba290d18576ed5f6a85040927eaa
      imagePullPolicy: IfNotPresent
      name: guard
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: readyz
          port: 9980
          scheme: HTTPS
        initialDelaySeconds: 0
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 10m
          memory: 5Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-72d1d
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostname: guard-master-2
    nodeName: master-2.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 3
    tolerations:
    - effect: NoSchedule
      key: node-role.kubernetes.io/master
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    volumes:
    - name: kube-api-access-72d1d
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:16:23Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:16:23Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:16:34Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:16:34Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:16:20Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 5Mi
      containerID: cri-o://7ae8aa8b04e35abdc2fa38721f08c2e4340b065c04e47429bf5fb5e781ed79b3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:ead5022d0bb5027641427f4d4c01a8bfba4aba290d18576ed5f6a85040927eaa
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:8e95ffba8d6ab2d9d743b38baf6e13755cf5b8ae20cd2732b75e3b571045abd4
      lastState: {}
      name: guard
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 5Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:16:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-72d1d
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.12
    hostIPs:
    - ip: 10.0.32.12
    observedGeneration: 1
    phase: Running
    podIP: 10.130.0.11
    podIPs:
    - ip: 10.130.0.11
    qosClass: Burstable
    startTime: "2026-02-01T08:16:21Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:40Z"
    generateName: ovnkube-node-
    generation: 1
    labels:
      app: ovnkube-node
      component: network
      controller-revision-hash: 0faf39988b
      openshift.io/component: network
      ovn-db-pod: "true"
      pod-template-generation: "1"
      type: infra
    name: ovnkube-node-644fb
    namespace: openshift-ovn-kubernetes
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: ovnkube-node
      uid: 802bb93c-7fe4-51d8-a164-f2b69d2c4e33
    resourceVersion: "2781"
    uid: 5527350c-d7fa-58e7-9206-ab27ab6c8a8e
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - master-0.shop.example.com
    containers:
    - env:
      - name: K8S_NODE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovn-controller
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-06151
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovnkube-controller
      ports:
      - containerPort: 29105
        hostPort: 29105
        name: metrics-port
        protocol: TCP
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-06151
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-0.shop.example.com
    nodeSelector:
      beta.kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: ovn-kubernetes-node
    serviceAccountName: ovn-kubernetes-node
    terminationGracePeriodSeconds: 30
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - name: kube-api-access-06151
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 300Mi
      containerID: cri-o://ad172b70ebafec07c44d70269386653f92fd2b05321c431e7a2c88514be52997
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovn-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-06151
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 10m
        memory: 600Mi
      containerID: cri-o://2f83f091d24f011e5dab3acbb79ae71b89529b80f94f6ebb429c4bb2e8c5213f
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovnkube-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-06151
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.10
    hostIPs:
    - ip: 10.0.32.10
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.10
    podIPs:
    - ip: 10.0.32.10
    qosClass: Burstable
    startTime: "2026-02-01T08:06:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:50Z"
    generateName: machine-config-daemon-
    generation: 1
    labels:
      controller-revision-hash: 228e16f316
      k8s-app: machine-config-daemon
      pod-template-generation: "1"
    name: machine-config-daemon-644fb
    namespace: openshift-machine-config-operator
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: machine-config-daemon
      uid: d7d134da-b27e-5a85-b8b5-9d29d2c0119a
    resourceVersion: "2918"
    uid: d6fc4da1-a0eb-5403-96c8-35c10e0692d3
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - master-0.shop.example.com
    containers:
    - args:
      - start
      - --payload-version=4.22.3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imagePullPolicy: IfNotPresent
      name: machine-config-daemon
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      securityContext:
        privileged: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /rootfs
        mountPropagation: HostToContainer
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-fbcd2
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imagePullPolicy: IfNotPresent
      name: kube-rbac-proxy
      ports:
      - containerPort: 9001
        hostPort: 9001
        name: metrics
        protocol: TCP
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-fbcd2
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-0.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: machine-config-daemon
    serviceAccountName: machine-config-daemon
    terminationGracePeriodSeconds: 600
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - hostPath:
        path: /
        type: ""
      name: rootfs
    - name: kube-api-access-fbcd2
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:50Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://6f72f7f72a8118bb32bfe49759ecb658749b5ee226bbf077c711f26f3e215b1d
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      lastState: {}
      name: machine-config-daemon
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /rootfs
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-fbcd2
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://ac9c2075c4fe1260a4ab304744104e939dfe769ba4e8001427889ff00f26cba6
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b50cb7fa3b048dd5a68d87ee39b8318897be59bff02ee4e5cc11786731903a38
      lastState: {}
      name: kube-rbac-proxy
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-fbcd2
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.10
    hostIPs:
    - ip: 10.0.32.10
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.10
    podIPs:
    - ip: 10.0.32.10
    qosClass: Burstable
    startTime: "2026-02-01T08:06:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:40Z"
    generateName: ovnkube-node-
    generation: 1
    labels:
      app: ovnkube-node
      component: network
      controller-revision-hash: 0faf39988b
      openshift.io/component: network
      ovn-db-pod: "true"
      pod-template-generation: "1"
      type: infra
    name: ovnkube-node-03696
    namespace: openshift-ovn-kubernetes
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: ovnkube-node
      uid: 802bb93c-7fe4-51d8-a164-f2b69d2c4e33
    resourceVersion: "3055"
    uid: 2144d9a6-e7aa-5fec-bf1f-4125c4a2720f
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - master-1.shop.example.com
    containers:
    - env:
      - name: K8S_NODE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovn-controller
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-66309
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovnkube-controller
      ports:
      - containerPort: 29105
        hostPort: 29105
        name: metrics-port
        protocol: TCP
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-66309
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-1.shop.example.com
    nodeSelector:
      beta.kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: ovn-kubernetes-node
    serviceAccountName: ovn-kubernetes-node
    terminationGracePeriodSeconds: 30
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - name: kube-api-access-66309
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 300Mi
      containerID: cri-o://6974c6ea6ef0fc945cfc8a10c4e65eadd7792e968d091d66d25be769589d3547
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovn-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-66309
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 10m
        memory: 600Mi
      containerID: cri-o://f48f0909be3c03256628afbb610c2201e91ea6132745f9c08ff3d1a430a562b7
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovnkube-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-66309
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.11
    hostIPs:
    - ip: 10.0.32.11
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.11
    podIPs:
    - ip: 10.0.32.11
    qosClass: Burstable
    startTime: "2026-02-01T08:06:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:50Z"
    generateName: machine-config-daemon-
    generation: 1
    labels:
      controller-revision-hash: 228e16f316
      k8s-app: machine-config-daemon
      pod-template-generation: "1"
    name: machine-config-daemon-03696
    namespace: openshift-machine-config-operator
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: machine-config-daemon
      uid: d7d134da-b27e-5a85-b8b5-9d29d2c0119a
    resourceVersion: "3192"
    uid: d35acb4f-ebf4-53b3-86dd-5ea044c84081
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - master-1.shop.example.com
    containers:
    - args:
      - start
      - --payload-version=4.22.3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imagePullPolicy: IfNotPresent
      name: machine-config-daemon
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      securityContext:
        privileged: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /rootfs
        mountPropagation: HostToContainer
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cd7d6
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imagePullPolicy: IfNotPresent
      name: kube-rbac-proxy
      ports:
      - containerPort: 9001
        hostPort: 9001
        name: metrics
        protocol: TCP
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cd7d6
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-1.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: machine-config-daemon
    serviceAccountName: machine-config-daemon
    terminationGracePeriodSeconds: 600
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - hostPath:
        path: /
        type: ""
      name: rootfs
    - name: kube-api-access-cd7d6
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:50Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://ae765346c6a8ac56c9fdbc10781eb5fb41a1596fa663a34d1f384e8531755cbb
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      lastState: {}
      name: machine-config-daemon
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /rootfs
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cd7d6
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://04cc95f002264cc287c2fc5eabb06f58904a42bc9fc6211511aa834f552f9602
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b50cb7fa3b048dd5a68d87ee39b8318897be59bff02ee4e5cc11786731903a38
      lastState: {}
      name: kube-rbac-proxy
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cd7d6
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.11
    hostIPs:
    - ip: 10.0.32.11
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.11
    podIPs:
    - ip: 10.0.32.11
    qosClass: Burstable
    startTime: "2026-02-01T08:06:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:40Z"
    generateName: ovnkube-node-
    generation: 1
    labels:
      app: ovnkube-node
      component: network
      controller-revision-hash: 0faf39988b
      openshift.io/component: network
      ovn-db-pod: "true"
      pod-template-generation: "1"
      type: infra
    name: ovnkube-node-e280e
    namespace: openshift-ovn-kubernetes
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: ovnkube-node
      uid: 802bb93c-7fe4-51d8-a164-f2b69d2c4e33
    resourceVersion: "3329"
    uid: 9b0af959-4308-510b-b3cc-a2699a1eb1ec
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - master-2.shop.example.com
    containers:
    - env:
      - name: K8S_NODE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovn-controller
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-ef74f
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovnkube-controller
      ports:
      - containerPort: 29105
        hostPort: 29105
        name: metrics-port
        protocol: TCP
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-ef74f
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-2.shop.example.com
    nodeSelector:
      beta.kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: ovn-kubernetes-node
    serviceAccountName: ovn-kubernetes-node
    terminationGracePeriodSeconds: 30
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - name: kube-api-access-ef74f
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 300Mi
      containerID: cri-o://df2bec10568a7e91feed170b035b4dfea2bedfa5c9751cad03d87e14e14a37ef
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovn-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-ef74f
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 10m
        memory: 600Mi
      containerID: cri-o://0d6b37f781d027f4617547055b6408c7b7854d8380d04c8a71d71230f004150f
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovnkube-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-ef74f
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.12
    hostIPs:
    - ip: 10.0.32.12
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.12
    podIPs:
    - ip: 10.0.32.12
    qosClass: Burstable
    startTime: "2026-02-01T08:06:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:50Z"
    generateName: machine-config-daemon-
    generation: 1
    labels:
      controller-revision-hash: 228e16f316
      k8s-app: machine-config-daemon
      pod-template-generation: "1"
    name: machine-config-daemon-e280e
    namespace: openshift-machine-config-operator
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: machine-config-daemon
      uid: d7d134da-b27e-5a85-b8b5-9d29d2c0119a
    resourceVersion: "3466"
    uid: 2357b619-9c94-535e-912e-3477d57b673c
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - master-2.shop.example.com
    containers:
    - args:
      - start
      - --payload-version=4.22.3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imagePullPolicy: IfNotPresent
      name: machine-config-daemon
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      securityContext:
        privileged: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /rootfs
        mountPropagation: HostToContainer
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-e978f
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imagePullPolicy: IfNotPresent
      name: kube-rbac-proxy
      ports:
      - containerPort: 9001
        hostPort: 9001
        name: metrics
        protocol: TCP
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-e978f
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: master-2.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: machine-config-daemon
    serviceAccountName: machine-config-daemon
    terminationGracePeriodSeconds: 600
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - hostPath:
        path: /
        type: ""
      name: rootfs
    - name: kube-api-access-e978f
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:50Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://f5db0b639ac1a7a2b8457e9fc6fbbe95972963148108eeb63b1828cc8f33a0e7
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      lastState: {}
      name: machine-config-daemon
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /rootfs
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-e978f
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://cb2fdc19169eeff4c0e8ebf86450bfd884e4a1962e43f2ae556eec6391394f9c
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b50cb7fa3b048dd5a68d87ee39b8318897be59bff02ee4e5cc11786731903a38
      lastState: {}
      name: kube-rbac-proxy
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-e978f
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.12
    hostIPs:
    - ip: 10.0.32.12
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.12
    podIPs:
    - ip: 10.0.32.12
    qosClass: Burstable
    startTime: "2026-02-01T08:06:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:40Z"
    generateName: ovnkube-node-
    generation: 1
    labels:
      app: ovnkube-node
      component: network
      controller-revision-hash: 0faf39988b
      openshift.io/component: network
      ovn-db-pod: "true"
      pod-template-generation: "1"
      type: infra
    name: ovnkube-node-c6273
    namespace: openshift-ovn-kubernetes
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: ovnkube-node
      uid: 802bb93c-7fe4-51d8-a164-f2b69d2c4e33
    resourceVersion: "3603"
    uid: f424e209-45e5-523b-8440-0074d1f15845
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - worker-0.shop.example.com
    containers:
    - env:
      - name: K8S_NODE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovn-controller
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-4dc57
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovnkube-controller
      ports:
      - containerPort: 29105
        hostPort: 29105
        name: metrics-port
        protocol: TCP
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-4dc57
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: worker-0.shop.example.com
    nodeSelector:
      beta.kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: ovn-kubernetes-node
    serviceAccountName: ovn-kubernetes-node
    terminationGracePeriodSeconds: 30
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - name: kube-api-access-4dc57
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 300Mi
      containerID: cri-o://ce53510acc5b9c04dc546fc49abf4bdf810f9dc9a49f9911812f1f6d21887abf
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovn-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-4dc57
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 10m
        memory: 600Mi
      containerID: cri-o://c5f67299d03b0c6a9f499c536168dc1b6042b94676c3e060a1de3ff936a7b872
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovnkube-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-4dc57
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.13
    hostIPs:
    - ip: 10.0.32.13
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.13
    podIPs:
    - ip: 10.0.32.13
    qosClass: Burstable
    startTime: "2026-02-01T08:06:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:50Z"
    generateName: machine-config-daemon-
    generation: 1
    labels:
      controller-revision-hash: 228e16f316
      k8s-app: machine-config-daemon
      pod-template-generation: "1"
    name: machine-config-daemon-c6273
    namespace: openshift-machine-config-operator
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: machine-config-daemon
      uid: d7d134da-b27e-5a85-b8b5-9d29d2c0119a
    resourceVersion: "3740"
    uid: 7befe9d8-a5ea-507e-9678-85561121beca
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - worker-0.shop.example.com
    containers:
    - args:
      - start
      - --payload-version=4.22.3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imagePullPolicy: IfNotPresent
      name: machine-config-daemon
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      securityContext:
        privileged: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /rootfs
        mountPropagation: HostToContainer
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a41c1
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imagePullPolicy: IfNotPresent
      name: kube-rbac-proxy
      ports:
      - containerPort: 9001
        hostPort: 9001
        name: metrics
        protocol: TCP
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a41c1
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: worker-0.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: machine-config-daemon
    serviceAccountName: machine-config-daemon
    terminationGracePeriodSeconds: 600
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - hostPath:
        path: /
        type: ""
      name: rootfs
    - name: kube-api-access-a41c1
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:50Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://29db02f097034b559a63b0351f4c9be4291d8b8aed43981423ad351ae1ce8414
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      lastState: {}
      name: machine-config-daemon
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /rootfs
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a41c1
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://e75ad7b4f8a21e781154bbbe4dcb1d830dc67b209b529b61e2ae0c0ba0eaf512
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b50cb7fa3b048dd5a68d87ee39b8318897be59bff02ee4e5cc11786731903a38
      lastState: {}
      name: kube-rbac-proxy
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a41c1
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.13
    hostIPs:
    - ip: 10.0.32.13
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.13
    podIPs:
    - ip: 10.0.32.13
    qosClass: Burstable
    startTime: "2026-02-01T08:06:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:40Z"
    generateName: ovnkube-node-
    generation: 1
    labels:
      app: ovnkube-node
      component: network
      controller-revision-hash: 0faf39988b
      openshift.io/component: network
      ovn-db-pod: "true"
      pod-template-generation: "1"
      type: infra
    name: ovnkube-node-dd6d1
    namespace: openshift-ovn-kubernetes
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: ovnkube-node
      uid: 802bb93c-7fe4-51d8-a164-f2b69d2c4e33
    resourceVersion: "3877"
    uid: 9a6c7df0-9eed-54e8-a0fd-bb109c7ca094
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - worker-1.shop.example.com
    containers:
    - env:
      - name: K8S_NODE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovn-controller
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-53d48
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovnkube-controller
      ports:
      - containerPort: 29105
        hostPort: 29105
        name: metrics-port
        protocol: TCP
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-53d48
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: worker-1.shop.example.com
    nodeSelector:
      beta.kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: ovn-kubernetes-node
    serviceAccountName: ovn-kubernetes-node
    terminationGracePeriodSeconds: 30
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - name: kube-api-access-53d48
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 300Mi
      containerID: cri-o://b46ace9f3853c5021a3ae1d7bb8edf4621cc2538165a4c19e097f25286f6face
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovn-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-53d48
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 10m
        memory: 600Mi
      containerID: cri-o://c9473395c80f5167ca02e5d6575daa06316744cf442577f87f880ac55d410e36
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovnkube-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-53d48
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.14
    podIPs:
    - ip: 10.0.32.14
    qosClass: Burstable
    startTime: "2026-02-01T08:06:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:50Z"
    generateName: machine-config-daemon-
    generation: 1
    labels:
      controller-revision-hash: 228e16f316
      k8s-app: machine-config-daemon
      pod-template-generation: "1"
    name: machine-config-daemon-dd6d1
    namespace: openshift-machine-config-operator
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: machine-config-daemon
      uid: d7d134da-b27e-5a85-b8b5-9d29d2c0119a
    resourceVersion: "4014"
    uid: ed925ad4-2116-5d5d-9f91-e6406a469267
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - worker-1.shop.example.com
    containers:
    - args:
      - start
      - --payload-version=4.22.3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imagePullPolicy: IfNotPresent
      name: machine-config-daemon
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      securityContext:
        privileged: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /rootfs
        mountPropagation: HostToContainer
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-5d7fb
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imagePullPolicy: IfNotPresent
      name: kube-rbac-proxy
      ports:
      - containerPort: 9001
        hostPort: 9001
        name: metrics
        protocol: TCP
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-5d7fb
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: worker-1.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: machine-config-daemon
    serviceAccountName: machine-config-daemon
    terminationGracePeriodSeconds: 600
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - hostPath:
        path: /
        type: ""
      name: rootfs
    - name: kube-api-access-5d7fb
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:50Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://332001dadfcfabac382e0056cbd76ef4014ec855a6057e921fb7e2ba6ef7207c
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      lastState: {}
      name: machine-config-daemon
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /rootfs
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-5d7fb
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://ba4e68542da1ac39535043289343b183c9455efe190913615f11f8b092cabc7f
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b50cb7fa3b048dd5a68d87ee39b8318897be59bff02ee4e5cc11786731903a38
      lastState: {}
      name: kube-rbac-proxy
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-5d7fb
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.14
    podIPs:
    - ip: 10.0.32.14
    qosClass: Burstable
    startTime: "2026-02-01T08:06:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:40Z"
    generateName: ovnkube-node-
    generation: 1
    labels:
      app: ovnkube-node
      component: network
      controller-revision-hash: 0faf39988b
      openshift.io/component: network
      ovn-db-pod: "true"
      pod-template-generation: "1"
      type: infra
    name: ovnkube-node-d5897
    namespace: openshift-ovn-kubernetes
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: ovnkube-node
      uid: 802bb93c-7fe4-51d8-a164-f2b69d2c4e33
    resourceVersion: "4151"
    uid: f2cf4e1f-5765-52c1-bb18-671f065eb68a
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - infra-0.shop.example.com
    containers:
    - env:
      - name: K8S_NODE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: spec.nodeName
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovn-controller
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-d31c2
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imagePullPolicy: IfNotPresent
      name: ovnkube-controller
      ports:
      - containerPort: 29105
        hostPort: 29105
        name: metrics-port
        protocol: TCP
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      securityContext:
        privileged: true
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-d31c2
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: infra-0.shop.example.com
    nodeSelector:
      beta.kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: ovn-kubernetes-node
    serviceAccountName: ovn-kubernetes-node
    terminationGracePeriodSeconds: 30
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - name: kube-api-access-d31c2
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 10m
        memory: 300Mi
      containerID: cri-o://b565f2a85969eb2cca45e023b73e2874f27c2ee4ff7fcc45df65aa472b0f089a
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovn-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 300Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-d31c2
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 10m
        memory: 600Mi
      containerID: cri-o://76d2f0907c32e487fd88513bc0c054a15785864062e2551ed77f8e994bd23c95
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:d167b5285680641abfd13693eaae5b3a3a43cafd4712faf3edb60024ba67bf79
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f74c3f40e13fbd4a8139f83ea4ca2e805ea96c9f2ba87628d606168354d97e66
      lastState: {}
      name: ovnkube-controller
      ready: true
      resources:
        requests:
          cpu: 10m
          memory: 600Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-d31c2
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.15
    hostIPs:
    - ip: 10.0.32.15
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.15
    podIPs:
    - ip: 10.0.32.15
    qosClass: Burstable
    startTime: "2026-02-01T08:06:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: privileged
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:06:50Z"
    generateName: machine-config-daemon-
    generation: 1
    labels:
      controller-revision-hash: 228e16f316
      k8s-app: machine-config-daemon
      pod-template-generation: "1"
    name: machine-config-daemon-d5897
    namespace: openshift-machine-config-operator
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: machine-config-daemon
      uid: d7d134da-b27e-5a85-b8b5-9d29d2c0119a
    resourceVersion: "4288"
    uid: 125faf4f-c9c0-590d-bbe3-699b0a9c1299
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - infra-0.shop.example.com
    containers:
    - args:
      - start
      - --payload-version=4.22.3
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imagePullPolicy: IfNotPresent
      name: machine-config-daemon
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      securityContext:
        privileged: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /rootfs
        mountPropagation: HostToContainer
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a3af3
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imagePullPolicy: IfNotPresent
      name: kube-rbac-proxy
      ports:
      - containerPort: 9001
        hostPort: 9001
        name: metrics
        protocol: TCP
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a3af3
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: infra-0.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: machine-config-daemon
    serviceAccountName: machine-config-daemon
    terminationGracePeriodSeconds: 600
    tolerations:
    - operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/network-unavailable
      operator: Exists
    volumes:
    - hostPath:
        path: /
        type: ""
      name: rootfs
    - name: kube-api-access-a3af3
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:53Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:07:04Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:06:50Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://91f61171d71750ef40fc1c9253d1aa5518e2b3571fc22c08ea6fc6bfe4a2c1e0
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:de287edb09e2993f0ed1bd2d54a6202bcc4e1e2d93695ab80f92c6e5a30aeccd
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b0ab49ff7f0b64ea600856deadb2c72903523795328a0bcae25f458e6b66911b
      lastState: {}
      name: machine-config-daemon
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /rootfs
        name: rootfs
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a3af3
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 20m
        memory: 50Mi
      containerID: cri-o://a5b699a6e929cc7bae541d12c4214213d1ebd5169fdfd10da5d6a64ef85ab270
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:55e1e70260ebe3c506074c5527b1ba9caac2c3e62af09bf43425e6e735a33ac5
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:b50cb7fa3b048dd5a68d87ee39b8318897be59bff02ee4e5cc11786731903a38
      lastState: {}
      name: kube-rbac-proxy
      ready: true
      resources:
        requests:
          cpu: 20m
          memory: 50Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:06:54Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-a3af3
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.15
    hostIPs:
    - ip: 10.0.32.15
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.15
    podIPs:
    - ip: 10.0.32.15
    qosClass: Burstable
    startTime: "2026-02-01T08:06:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: hostnetwork-v2
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:11:40Z"
    generateName: router-default-66d5cf9464-
    generation: 1
    labels:
      ingresscontroller.operator.openshift.io/deployment-ingresscontroller: default
      ingresscontroller.operator.openshift.io/hash: 66f9cc5b6d
      pod-template-hash: 66d5cf9464
    name: router-default-66d5cf9464-dd191
    namespace: openshift-ingress
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: router-default-66d5cf9464
      uid: c25a821f-838a-5ce3-962a-37d16d275174
    resourceVersion: "4425"
    uid: d3d6f226-6135-5504-b850-67c20ef35639
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchExpressions:
            - key: ingresscontroller.operator.openshift.io/deployment-ingresscontroller
              operator: In
              values:
              - default
          topologyKey: kubernetes.io/hostname
    containers:
    - env:
      - name: ROUTER_SERVICE_NAMESPACE
        value: openshift-ingress
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f9ccc67a60ea0ac66b1d60571fd06ab8bc5b1d625274a719ff1e6eaa2c848d47
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /healthz
          port: 1936
          scheme: HTTP
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        terminationGracePeriodSeconds: 10
        timeoutSeconds: 1
      name: router
      ports:
      - containerPort: 80
        hostPort: 80
        name: http
        protocol: TCP
      - containerPort: 443
        hostPort: 443
        name: https
        protocol: TCP
      - containerPort: 1936
        hostPort: 1936
        name: metrics
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /healthz/ready
          port: 1936
          scheme: HTTP
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 100m
          memory: 256Mi
      securityContext:
        allowPrivilegeEscalation: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-9b1bc
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: worker-0.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
      node-role.kubernetes.io/worker: ""
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: router
    serviceAccountName: router
    terminationGracePeriodSeconds: 3600
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    topologySpreadConstraints:
    - labelSelector:
        matchExpressions:
        - key: ingresscontroller.operator.openshift.io/hash
          operator: In
          values:
          - 66f9cc5b6d
      maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
    volumes:
    - name: kube-api-access-9b1bc
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 256Mi
      containerID: cri-o://fb792a2de5cfd236270c211e9e4c6eb25331005afd3308e27f573c45e5abcf27
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f9ccc67a60ea0ac66b1d60571fd06ab8bc5b1d625274a719ff1e6eaa2c848d47
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      lastState: {}
      name: router
      ready: true
      resources:
        requests:
          cpu: 100m
          memory: 256Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:11:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-9b1bc
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.13
    hostIPs:
    - ip: 10.0.32.13
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.13
    podIPs:
    - ip: 10.0.32.13
    qosClass: Burstable
    startTime: "2026-02-01T08:11:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: nonroot-v2
    creationTimestamp: "2026-02-01T08:13:20Z"
    generateName: prometheus-k8s-
    generation: 1
    labels:
      app.kubernetes.io/name: prometheus
      app.kubernetes.io/part-of: openshift-monitoring
      apps.kubernetes.io/pod-index: "0"
      controller-revision-hash: prometheus-k8s-a5af4969ef
      prometheus: k8s
      statefulset.kubernetes.io/pod-name: prometheus-k8s-0
    name: prometheus-k8s-0
    namespace: openshift-monitoring
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: prometheus-k8s
      uid: 4cab3b06-fbba-53d1-a582-30add37811cf
    resourceVersion: "4562"
    uid: 8e5d24d1-8c58-5b31-acdb-8ba7f8fcada5
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
              prometheus: k8s
          namespaces:
          - openshift-monitoring
          topologyKey: kubernetes.io/hostname
    containers:
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imagePullPolicy: IfNotPresent
      name: prometheus
      resources:
        requests:
          cpu: 70m
          memory: 1Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      startupProbe:
        exec:
          command:
          - sh
          - -c
          - curl --fail http://localhost:9090/-/ready
        failureThreshold: 60
        periodSeconds: 15
        successThreshold: 1
        timeoutSeconds: 3
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /prometheus
        name: prometheus-k8s-db
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-14791
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:56b8959bd17a2f62e7cbed4f98819f1d000fcb98a95b18c7a8e86ca2ccc06daf
      imagePullPolicy: IfNotPresent
      name: thanos-sidecar
      resources:
        requests:
          cpu: 1m
          memory: 25Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-14791
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-0.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65534
      runAsNonRoot: true
      runAsUser: 65534
      seLinuxOptions:
        level: s0:c21,c0
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: prometheus-k8s
    serviceAccountName: prometheus-k8s
    terminationGracePeriodSeconds: 600
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - emptyDir: {}
      name: prometheus-k8s-db
    - name: kube-api-access-14791
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:23Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:23Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:34Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:34Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:20Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 70m
        memory: 1Gi
      containerID: cri-o://1a9ea5b667fd5f43dde2530af5356ab2da945306ec2ca09e72618641eab4a26f
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:45d0ea5c4568d997bfd6c9d604e8212c8124e0ffcaa26a5d0bfc02cd165783d9
      lastState: {}
      name: prometheus
      ready: true
      resources:
        requests:
          cpu: 70m
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:13:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /prometheus
        name: prometheus-k8s-db
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-14791
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 1m
        memory: 25Mi
      containerID: cri-o://c39d4836178c8bcfa5bbea2a09866ed94868ace32486f195d3e561e15505e788
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:56b8959bd17a2f62e7cbed4f98819f1d000fcb98a95b18c7a8e86ca2ccc06daf
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:e1c493f96b5b8c84688cddde982a4979fc808954ba620982fd3166446c5bb1f1
      lastState: {}
      name: thanos-sidecar
      ready: true
      resources:
        requests:
          cpu: 1m
          memory: 25Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:13:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-14791
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.13
    hostIPs:
    - ip: 10.0.32.13
    observedGeneration: 1
    phase: Running
    podIP: 10.131.0.25
    podIPs:
    - ip: 10.131.0.25
    qosClass: Burstable
    startTime: "2026-02-01T08:13:21Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: nonroot-v2
    creationTimestamp: "2026-02-01T08:15:00Z"
    generateName: prometheus-user-workload-
    generation: 1
    labels:
      app.kubernetes.io/name: prometheus
      apps.kubernetes.io/pod-index: "0"
      controller-revision-hash: prometheus-user-workload-fa77a87ed2
      prometheus: user-workload
      statefulset.kubernetes.io/pod-name: prometheus-user-workload-0
    name: prometheus-user-workload-0
    namespace: openshift-user-workload-monitoring
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: prometheus-user-workload
      uid: 302a86e5-c6a4-59a5-8a04-382ac5854d15
    resourceVersion: "4699"
    uid: fa261797-7779-5b57-b266-d39afe846072
  spec:
    containers:
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imagePullPolicy: IfNotPresent
      name: prometheus
      resources:
        requests:
          cpu: 6m
          memory: 30Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-f5b21
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-0.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 1000000000
    priorityClassName: openshift-user-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65534
      runAsNonRoot: true
      runAsUser: 65534
    serviceAccount: prometheus-user-workload
    serviceAccountName: prometheus-user-workload
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-f5b21
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 6m
        memory: 30Mi
      containerID: cri-o://7ce566817cb695cf202ada905044914e1499d25ea62a4f2a69f6d4797b6f5a71
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:45d0ea5c4568d997bfd6c9d604e8212c8124e0ffcaa26a5d0bfc02cd165783d9
      lastState: {}
      name: prometheus
      ready: true
      resources:
        requests:
          cpu: 6m
          memory: 30Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:15:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-f5b21
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.13
    hostIPs:
    - ip: 10.0.32.13
    observedGeneration: 1
    phase: Running
    podIP: 10.131.0.26
    podIPs:
    - ip: 10.131.0.26
    qosClass: Burstable
    startTime: "2026-02-01T08:15:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/scc: hostnetwork-v2
      target.workload.openshift.io/management: '{"effect": "PreferredDuringScheduling"}'
    creationTimestamp: "2026-02-01T08:11:40Z"
    generateName: router-default-66d5cf9464-
    generation: 1
    labels:
      ingresscontroller.operator.openshift.io/deployment-ingresscontroller: default
      ingresscontroller.operator.openshift.io/hash: 66f9cc5b6d
      pod-template-hash: 66d5cf9464
    name: router-default-66d5cf9464-82f3e
    namespace: openshift-ingress
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: router-default-66d5cf9464
      uid: c25a821f-838a-5ce3-962a-37d16d275174
    resourceVersion: "4836"
    uid: d53648bb-579c-5803-9a4d-ea198138680b
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchExpressions:
            - key: ingresscontroller.operator.openshift.io/deployment-ingresscontroller
              operator: In
              values:
              - default
          topologyKey: kubernetes.io/hostname
    containers:
    - env:
      - name: ROUTER_SERVICE_NAMESPACE
        value: openshift-ingress
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f9ccc67a60ea0ac66b1d60571fd06ab8bc5b1d625274a719ff1e6eaa2c848d47
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /healthz
          port: 1936
          scheme: HTTP
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        terminationGracePeriodSeconds: 10
        timeoutSeconds: 1
      name: router
      ports:
      - containerPort: 80
        hostPort: 80
        name: http
        protocol: TCP
      - containerPort: 443
        hostPort: 443
        name: https
        protocol: TCP
      - containerPort: 1936
        hostPort: 1936
        name: metrics
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /healthz/ready
          port: 1936
          scheme: HTTP
        initialDelaySeconds: 0
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        requests:
          cpu: 100m
          memory: 256Mi
      securityContext:
        allowPrivilegeEscalation: true
        readOnlyRootFilesystem: false
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-6b55b
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: worker-1.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
      node-role.kubernetes.io/worker: ""
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: router
    serviceAccountName: router
    terminationGracePeriodSeconds: 3600
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    topologySpreadConstraints:
    - labelSelector:
        matchExpressions:
        - key: ingresscontroller.operator.openshift.io/hash
          operator: In
          values:
          - 66f9cc5b6d
      maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
    volumes:
    - name: kube-api-access-6b55b
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:43Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:43Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:54Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:54Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:11:40Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 256Mi
      containerID: cri-o://913f01b2dfe3feafa597765e9da34956fc57c7c7927240706e5ff169690d7d4b
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:f9ccc67a60ea0ac66b1d60571fd06ab8bc5b1d625274a719ff1e6eaa2c848d47
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:3b4e4f93d9315a9f7c54a0c75336955bfd8992a235f913155a57d22205b46a3d
      lastState: {}
      name: router
      ready: true
      resources:
        requests:
          cpu: 100m
          memory: 256Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:11:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-6b55b
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.0.32.14
    podIPs:
    - ip: 10.0.32.14
    qosClass: Burstable
    startTime: "2026-02-01T08:11:41Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: nonroot-v2
    creationTimestamp: "2026-02-01T08:13:20Z"
    generateName: prometheus-k8s-
    generation: 1
    labels:
      app.kubernetes.io/name: prometheus
      app.kubernetes.io/part-of: openshift-monitoring
      apps.kubernetes.io/pod-index: "1"
      controller-revision-hash: prometheus-k8s-a5af4969ef
      prometheus: k8s
      statefulset.kubernetes.io/pod-name: prometheus-k8s-1
    name: prometheus-k8s-1
    namespace: openshift-monitoring
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: prometheus-k8s
      uid: 4cab3b06-fbba-53d1-a582-30add37811cf
    resourceVersion: "4973"
    uid: 874daf6b-c4fd-5f11-add4-47f9dd323cc9
  spec:
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
              prometheus: k8s
          namespaces:
          - openshift-monitoring
          topologyKey: kubernetes.io/hostname
    containers:
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imagePullPolicy: IfNotPresent
      name: prometheus
      resources:
        requests:
          cpu: 70m
          memory: 1Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      startupProbe:
        exec:
          command:
          - sh
          - -c
          - curl --fail http://localhost:9090/-/ready
        failureThreshold: 60
        periodSeconds: 15
        successThreshold: 1
        timeoutSeconds: 3
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /prometheus
        name: prometheus-k8s-db
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8dadb
        readOnly: true
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:56b8959bd17a2f62e7cbed4f98819f1d000fcb98a95b18c7a8e86ca2ccc06daf
      imagePullPolicy: IfNotPresent
      name: thanos-sidecar
      resources:
        requests:
          cpu: 1m
          memory: 25Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8dadb
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 2000000000
    priorityClassName: system-cluster-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65534
      runAsNonRoot: true
      runAsUser: 65534
      seLinuxOptions:
        level: s0:c21,c0
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: prometheus-k8s
    serviceAccountName: prometheus-k8s
    terminationGracePeriodSeconds: 600
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - emptyDir: {}
      name: prometheus-k8s-db
    - name: kube-api-access-8dadb
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:23Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:23Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:34Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:34Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:13:20Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 70m
        memory: 1Gi
      containerID: cri-o://fca87a1c6131a2ae45d4890392696f2f923abfa5900b70d86ea51546a1829b9a
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:45d0ea5c4568d997bfd6c9d604e8212c8124e0ffcaa26a5d0bfc02cd165783d9
      lastState: {}
      name: prometheus
      ready: true
      resources:
        requests:
          cpu: 70m
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:13:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /prometheus
        name: prometheus-k8s-db
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8dadb
        readOnly: true
        recursiveReadOnly: Disabled
    - allocatedResources:
        cpu: 1m
        memory: 25Mi
      containerID: cri-o://54a48eac42c38f79204b84e869b6161b1cedce11a71db5297b90ad4521158edb
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:56b8959bd17a2f62e7cbed4f98819f1d000fcb98a95b18c7a8e86ca2ccc06daf
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:e1c493f96b5b8c84688cddde982a4979fc808954ba620982fd3166446c5bb1f1
      lastState: {}
      name: thanos-sidecar
      ready: true
      resources:
        requests:
          cpu: 1m
          memory: 25Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:13:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8dadb
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.132.0.28
    podIPs:
    - ip: 10.132.0.28
    qosClass: Burstable
    startTime: "2026-02-01T08:13:21Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: nonroot-v2
    creationTimestamp: "2026-02-01T08:15:00Z"
    generateName: prometheus-user-workload-
    generation: 1
    labels:
      app.kubernetes.io/name: prometheus
      apps.kubernetes.io/pod-index: "1"
      controller-revision-hash: prometheus-user-workload-fa77a87ed2
      prometheus: user-workload
      statefulset.kubernetes.io/pod-name: prometheus-user-workload-1
    name: prometheus-user-workload-1
    namespace: openshift-user-workload-monitoring
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: prometheus-user-workload
      uid: 302a86e5-c6a4-59a5-8a04-382ac5854d15
    resourceVersion: "5110"
    uid: f22b261b-f17c-5345-b09f-38a7de6164e3
  spec:
    containers:
    - image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imagePullPolicy: IfNotPresent
      name: prometheus
      resources:
        requests:
          cpu: 6m
          memory: 30Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-edc76
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1.shop.example.com
    nodeSelector:
      kubernetes.io/os: linux
    preemptionPolicy: PreemptLowerPriority
    priority: 1000000000
    priorityClassName: openshift-user-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65534
      runAsNonRoot: true
      runAsUser: 65534
    serviceAccount: prometheus-user-workload
    serviceAccountName: prometheus-user-workload
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-edc76
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-01T08:15:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 6m
        memory: 30Mi
      containerID: cri-o://befdc3212d7380212eedf57d6aded917d4244af553f6d492a4aaf236d2336288
      image: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:aedee7c8622d300f3575682fb982aa8ff9080cb79996f8ce899c6c1486d95b0f
      imageID: quay.io/openshift-release-dev/ocp-v4.0-art-dev@sha256:45d0ea5c4568d997bfd6c9d604e8212c8124e0ffcaa26a5d0bfc02cd165783d9
      lastState: {}
      name: prometheus
      ready: true
      resources:
        requests:
          cpu: 6m
          memory: 30Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-01T08:15:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-edc76
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.132.0.29
    podIPs:
    - ip: 10.132.0.29
    qosClass: Burstable
    startTime: "2026-02-01T08:15:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/deployment-config.latest-version: "3"
      openshift.io/deployment-config.name: billing
      openshift.io/deployment.name: billing-3
      openshift.io/scc: restricted-v2
      seccomp.security.alpha.kubernetes.io/pod: runtime/default
    creationTimestamp: "2026-02-20T10:00:00Z"
    generateName: billing-3-
    generation: 1
    labels:
      app: billing
      deployment: billing-3
      deploymentconfig: billing
    name: billing-3-n4x5b
    namespace: legacy
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicationController
      name: billing-3
      uid: a1aa2350-1965-51ca-aa64-980128b64baa
    resourceVersion: "5247"
    uid: afc25dad-2156-55e5-818e-a46c3320564b
  spec:
    containers:
    - image: image-registry.openshift-image-registry.svc:5000/legacy/billing@sha256:0c95c7ece1ce1a9750275ef1c6d7ad6b278f70d66592207783ffe7d58474cc01
      imagePullPolicy: IfNotPresent
      name: billing
      ports:
      - containerPort: 8080
        protocol: TCP
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: "6"
          memory: 4Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        runAsNonRoot: true
        runAsUser: 1000680000
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-3f217
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    imagePullSecrets:
    - name: default-dockercfg-7kq2x
    nodeName: worker-0.shop.example.com
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 1000680000
      seLinuxOptions:
        level: s0:c26,c15
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-3f217
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: "6"
        memory: 4Gi
      containerID: cri-o://3818d18c4ed275ffb1118ccb76962746a9050592f2ae63cb5346bcbe2190e8bd
      image: image-registry.openshift-image-registry.svc:5000/legacy/billing@sha256:0c95c7ece1ce1a9750275ef1c6d7ad6b278f70d66592207783ffe7d58474cc01
      imageID: image-registry.openshift-image-registry.svc@sha256:6a17dbe89f5bfbb0adc930526a6af784fcda7ff1ff30df27e46b76ec0d65b35d
      lastState: {}
      name: billing
      ready: true
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: "6"
          memory: 4Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-20T10:00:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-3f217
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.13
    hostIPs:
    - ip: 10.0.32.13
    observedGeneration: 1
    phase: Running
    podIP: 10.131.0.30
    podIPs:
    - ip: 10.131.0.30
    qosClass: Burstable
    startTime: "2026-02-20T10:00:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: restricted-v2
      seccomp.security.alpha.kubernetes.io/pod: runtime/default
    creationTimestamp: "2026-02-20T10:00:00Z"
    generateName: web-849d7c6b5-
    generation: 1
    labels:
      app: web
      pod-template-hash: 849d7c6b5
    name: web-849d7c6b5-e8148
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-849d7c6b5
      uid: 8ad0080b-666f-5b7f-8039-754cf97ea23a
    resourceVersion: "5384"
    uid: c8997df9-0fd7-518b-8fb9-6d2c46c1cfa3
  spec:
    containers:
    - image: image-registry.openshift-image-registry.svc:5000/shop/web@sha256:4b5e57f6eb2f42b9039b3d1e13929295f231749c510cbe341cd68036d9af97e2
      imagePullPolicy: IfNotPresent
      name: web
      ports:
      - containerPort: 8080
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /ready
          port: 8080
          scheme: HTTP
        initialDelaySeconds: 5
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "2"
          memory: 1Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        runAsNonRoot: true
        runAsUser: 1000680000
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8b276
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    imagePullSecrets:
    - name: default-dockercfg-v8s9d
    nodeName: worker-1.shop.example.com
    nodeSelector:
      node-role.kubernetes.io/worker: ""
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 1000680000
      seLinuxOptions:
        level: s0:c26,c15
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-8b276
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:03Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:03Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:14Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:14Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:00Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: "2"
        memory: 1Gi
      containerID: cri-o://ec174c0e2ce7f2db1d565b5056f9b122fb9a04868864f124b2e3dbc1c537f613
      image: image-registry.openshift-image-registry.svc:5000/shop/web@sha256:4b5e57f6eb2f42b9039b3d1e13929295f231749c510cbe341cd68036d9af97e2
      imageID: image-registry.openshift-image-registry.svc@sha256:7a552941eee3a3bdb9454719e448bca1ba39e08dabffec9db983fa92129ceadb
      lastState: {}
      name: web
      ready: true
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "2"
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-20T10:00:04Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8b276
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.132.0.31
    podIPs:
    - ip: 10.132.0.31
    qosClass: Burstable
    startTime: "2026-02-20T10:00:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: restricted-v2
      seccomp.security.alpha.kubernetes.io/pod: runtime/default
    creationTimestamp: "2026-02-20T10:00:01Z"
    generateName: web-849d7c6b5-
    generation: 1
    labels:
      app: web
      pod-template-hash: 849d7c6b5
    name: web-849d7c6b5-cebff
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-849d7c6b5
      uid: 8ad0080b-666f-5b7f-8039-754cf97ea23a
    resourceVersion: "5521"
    uid: 81e03f8d-57d6-5b12-9a6b-23229088fbb7
  spec:
    containers:
    - image: image-registry.openshift-image-registry.svc:5000/shop/web@sha256:4b5e57f6eb2f42b9039b3d1e13929295f231749c510cbe341cd68036d9af97e2
      imagePullPolicy: IfNotPresent
      name: web
      ports:
      - containerPort: 8080
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /ready
          port: 8080
          scheme: HTTP
        initialDelaySeconds: 5
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "2"
          memory: 1Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        runAsNonRoot: true
        runAsUser: 1000680000
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-0ba09
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    imagePullSecrets:
    - name: default-dockercfg-v8s9d
    nodeName: worker-1.shop.example.com
    nodeSelector:
      node-role.kubernetes.io/worker: ""
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 1000680000
      seLinuxOptions:
        level: s0:c26,c15
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-0ba09
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:04Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:04Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:15Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:15Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:01Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: "2"
        memory: 1Gi
      containerID: cri-o://5ef650699b0afdaec587b9aec9616d3e66d98771cd521f7548d7095b7ab1916c
      image: image-registry.openshift-image-registry.svc:5000/shop/web@sha256:4b5e57f6eb2f42b9039b3d1e13929295f231749c510cbe341cd68036d9af97e2
      imageID: image-registry.openshift-image-registry.svc@sha256:7a552941eee3a3bdb9454719e448bca1ba39e08dabffec9db983fa92129ceadb
      lastState: {}
      name: web
      ready: true
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "2"
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-20T10:00:05Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-0ba09
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.132.0.32
    podIPs:
    - ip: 10.132.0.32
    qosClass: Burstable
    startTime: "2026-02-20T10:00:02Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      k8s.ovn.org/pod-networks: '{"default":{"ip_addresses":["10.128.0.9/23"],"mac_address":"0a:58:0a:80:00:09","gateway_ips":["10.128.0.1"],"role":"primary"}}'
      k8s.v1.cni.cncf.io/network-status: |-
        [{
            "name": "ovn-kubernetes",
            "interface": "eth0",
            "ips": [
                "10.128.0.9"
            ],
            "mac": "0a:58:0a:80:00:09",
            "default": true,
            "dns": {}
        }]
      openshift.io/scc: restricted-v2
      seccomp.security.alpha.kubernetes.io/pod: runtime/default
    creationTimestamp: "2026-02-20T10:00:02Z"
    generateName: web-849d7c6b5-
    generation: 1
    labels:
      app: web
      pod-template-hash: 849d7c6b5
    name: web-849d7c6b5-8c9f0
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-849d7c6b5
      uid: 8ad0080b-666f-5b7f-8039-754cf97ea23a
    resourceVersion: "5658"
    uid: 94f6bb73-2282-5f7e-939a-d0bf78f63a05
  spec:
    containers:
    - image: image-registry.openshift-image-registry.svc:5000/shop/web@sha256:4b5e57f6eb2f42b9039b3d1e13929295f231749c510cbe341cd68036d9af97e2
      imagePullPolicy: IfNotPresent
      name: web
      ports:
      - containerPort: 8080
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /ready
          port: 8080
          scheme: HTTP
        initialDelaySeconds: 5
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "2"
          memory: 1Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        runAsNonRoot: true
        runAsUser: 1000680000
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-2ce27
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    imagePullSecrets:
    - name: default-dockercfg-v8s9d
    nodeName: worker-1.shop.example.com
    nodeSelector:
      node-role.kubernetes.io/worker: ""
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 1000680000
      seLinuxOptions:
        level: s0:c26,c15
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-2ce27
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:05Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:05Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:16Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:16Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-02-20T10:00:02Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: "2"
        memory: 1Gi
      containerID: cri-o://55de1e43298c6fa5677649ec62f542a3a459e0c90f8ccd5ee57f145498395401
      image: image-registry.openshift-image-registry.svc:5000/shop/web@sha256:4b5e57f6eb2f42b9039b3d1e13929295f231749c510cbe341cd68036d9af97e2
      imageID: image-registry.openshift-image-registry.svc@sha256:7a552941eee3a3bdb9454719e448bca1ba39e08dabffec9db983fa92129ceadb
      lastState: {}
      name: web
      ready: true
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "2"
          memory: 1Gi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-02-20T10:00:06Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-2ce27
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.0.32.14
    hostIPs:
    - ip: 10.0.32.14
    observedGeneration: 1
    phase: Running
    podIP: 10.132.0.33
    podIPs:
    - ip: 10.132.0.33
    qosClass: Burstable
    startTime: "2026-02-20T10:00:03Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      openshift.io/deployment-config.name: checkout
      openshift.io/scc: restricted-v2
      seccomp.security.alpha.kubernetes.io/pod: runtime/default
    creationTimestamp: "2026-03-01T07:45:00Z"
    generateName: checkout-1-
    generation: 1
    labels:
      app: checkout
      deployment: checkout-1
      deploymentconfig: checkout
    name: checkout-1-c330e
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicationController
      name: checkout-1
      uid: d0fcf93e-3232-5107-b696-eef82335b94b
    resourceVersion: "5795"
    uid: 9a9b3668-fc86-5cec-a329-3efd07f61321
  spec:
    containers:
    - image: image-registry.openshift-image-registry.svc:5000/shop/checkout@sha256:c330ec504d82c24fcd10be978fa74b8a3185a8df719604a85443bb9ca279f5a2
      imagePullPolicy: IfNotPresent
      name: checkout
      ports:
      - containerPort: 8080
        protocol: TCP
      resources:
        limits:
          memory: 2Gi
        requests:
          cpu: "4"
          memory: 2Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        runAsNonRoot: true
        runAsUser: 1000680000
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-33ea5
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    imagePullSecrets:
    - name: default-dockercfg-v8s9d
    nodeSelector:
      node-role.kubernetes.io/worker: ""
    preemptionPolicy: PreemptLowerPriority
    priority: 1000000000
    priorityClassName: openshift-user-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 1000680000
      seLinuxOptions:
        level: s0:c26,c15
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-33ea5
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
        - configMap:
            items:
            - key: service-ca.crt
              path: service-ca.crt
            name: openshift-service-ca.crt
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-03-01T07:45:01Z"
      message: '0/6 nodes are available: 1 node(s) were unschedulable, 2 Insufficient
        cpu, 3 node(s) had untolerated taint(s).'
      observedGeneration: 1
      reason: Unschedulable
      status: "False"
      type: PodScheduled
    observedGeneration: 1
    phase: Pending
    qosClass: Burstable
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/sa.scc.mcs: s0:c26,c0
      openshift.io/sa.scc.supplemental-groups: 1000600000/10000
      openshift.io/sa.scc.uid-range: 1000600000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: default
      pod-security.kubernetes.io/audit: restricted
      pod-security.kubernetes.io/warn: restricted
    name: default
    resourceVersion: "5932"
    uid: fa5f905d-6734-5b96-82eb-eb0ef85a38f0
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/sa.scc.mcs: s0:c26,c5
      openshift.io/sa.scc.supplemental-groups: 1000610000/10000
      openshift.io/sa.scc.uid-range: 1000610000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: kube-system
      pod-security.kubernetes.io/audit: restricted
      pod-security.kubernetes.io/warn: restricted
    name: kube-system
    resourceVersion: "6069"
    uid: 0648eb82-0835-5824-a0f5-b643739751e7
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/sa.scc.mcs: s0:c26,c10
      openshift.io/sa.scc.supplemental-groups: 1000620000/10000
      openshift.io/sa.scc.uid-range: 1000620000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: legacy
      pod-security.kubernetes.io/audit: restricted
      pod-security.kubernetes.io/warn: restricted
    name: legacy
    resourceVersion: "6206"
    uid: 03459bc8-fda1-564c-8505-612dce68e174
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c15
      openshift.io/sa.scc.supplemental-groups: 1000630000/10000
      openshift.io/sa.scc.uid-range: 1000630000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-etcd
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-etcd
    resourceVersion: "6343"
    uid: dc71d94b-c8b1-583f-b34a-1aa8bdb6b4d8
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c20
      openshift.io/sa.scc.supplemental-groups: 1000640000/10000
      openshift.io/sa.scc.uid-range: 1000640000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-ingress
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-ingress
    resourceVersion: "6480"
    uid: b03da3af-3107-507f-9451-da74755bd1ba
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c25
      openshift.io/sa.scc.supplemental-groups: 1000650000/10000
      openshift.io/sa.scc.uid-range: 1000650000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-kube-apiserver
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-kube-apiserver
    resourceVersion: "6617"
    uid: 1b8a476f-3dc1-57c0-9f42-1fff2e448427
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c30
      openshift.io/sa.scc.supplemental-groups: 1000660000/10000
      openshift.io/sa.scc.uid-range: 1000660000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-machine-config-operator
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-machine-config-operator
    resourceVersion: "6754"
    uid: 0d197289-e1e3-5696-bb48-349be064ff7c
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c35
      openshift.io/sa.scc.supplemental-groups: 1000670000/10000
      openshift.io/sa.scc.uid-range: 1000670000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-monitoring
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-monitoring
    resourceVersion: "6891"
    uid: 1ba8d869-4453-5e6a-bf2d-ffafe9afde96
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c40
      openshift.io/sa.scc.supplemental-groups: 1000680000/10000
      openshift.io/sa.scc.uid-range: 1000680000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-ovn-kubernetes
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-ovn-kubernetes
    resourceVersion: "7028"
    uid: 74182d45-db86-5761-90a9-63cefc36f56c
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/node-selector: ""
      openshift.io/sa.scc.mcs: s0:c26,c0
      openshift.io/sa.scc.supplemental-groups: 1000600000/10000
      openshift.io/sa.scc.uid-range: 1000600000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
      workload.openshift.io/allowed: management
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: openshift-user-workload-monitoring
      openshift.io/cluster-monitoring: "true"
      pod-security.kubernetes.io/enforce: privileged
    name: openshift-user-workload-monitoring
    resourceVersion: "7165"
    uid: e36ad590-81fd-5a66-b47a-f96e8c5efecd
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: v1
  kind: Namespace
  metadata:
    annotations:
      openshift.io/description: ""
      openshift.io/display-name: Shop
      openshift.io/node-selector: node-role.kubernetes.io/worker=
      openshift.io/requester: alice
      openshift.io/sa.scc.mcs: s0:c26,c5
      openshift.io/sa.scc.supplemental-groups: 1000610000/10000
      openshift.io/sa.scc.uid-range: 1000610000/10000
      security.openshift.io/MinimallySufficientPodSecurityStandard: restricted
    creationTimestamp: "2026-02-01T08:00:00Z"
    labels:
      kubernetes.io/metadata.name: shop
      pod-security.kubernetes.io/audit: restricted
      pod-security.kubernetes.io/warn: restricted
    name: shop
    resourceVersion: "7302"
    uid: 42f1d780-02b6-59b9-a69c-17f9819cdcfb
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: etcd-guard-pdb
    namespace: openshift-etcd
    resourceVersion: "7439"
    uid: c7420693-29e7-52af-80d7-de17eea21ca6
  spec:
    minAvailable: 2
    selector:
      matchLabels:
        app: guard
    unhealthyPodEvictionPolicy: AlwaysAllow
  status:
    conditions:
    - lastTransitionTime: "2026-02-01T08:00:40Z"
      message: ""
      observedGeneration: 1
      reason: SufficientPods
      status: "True"
      type: DisruptionAllowed
    currentHealthy: 3
    desiredHealthy: 2
    disruptionsAllowed: 1
    expectedPods: 3
    observedGeneration: 1
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: router-default
    namespace: openshift-ingress
    resourceVersion: "7576"
    uid: 0bfa7c92-d150-5392-8e4f-bb1d0ecc90ce
  spec:
    maxUnavailable: 50%
    selector:
      matchLabels:
        ingresscontroller.operator.openshift.io/deployment-ingresscontroller: default
  status:
    conditions:
    - lastTransitionTime: "2026-02-01T08:00:40Z"
      message: ""
      observedGeneration: 1
      reason: SufficientPods
      status: "True"
      type: DisruptionAllowed
    currentHealthy: 2
    desiredHealthy: 1
    disruptionsAllowed: 1
    expectedPods: 2
    observedGeneration: 1
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: cluster-monitoring-operator
    name: prometheus-k8s
    namespace: openshift-monitoring
    resourceVersion: "7713"
    uid: 64504f72-00c8-5812-8c91-718915b1c657
  spec:
    minAvailable: 1
    selector:
      matchLabels:
        app.kubernetes.io/name: prometheus
        prometheus: k8s
  status:
    conditions:
    - lastTransitionTime: "2026-02-01T08:00:40Z"
      message: ""
      observedGeneration: 1
      reason: SufficientPods
      status: "True"
      type: DisruptionAllowed
    currentHealthy: 2
    desiredHealthy: 1
    disruptionsAllowed: 1
    expectedPods: 2
    observedGeneration: 1
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    creationTimestamp: "2026-02-20T10:00:00Z"
    generation: 1
    name: web
    namespace: shop
    resourceVersion: "7850"
    uid: 1eb240b2-1c26-5c63-ba5f-c8099492c483
  spec:
    minAvailable: 2
    selector:
      matchLabels:
        app: web
  status:
    conditions:
    - lastTransitionTime: "2026-02-20T10:00:40Z"
      message: ""
      observedGeneration: 1
      reason: SufficientPods
      status: "True"
      type: DisruptionAllowed
    currentHealthy: 3
    desiredHealthy: 2
    disruptionsAllowed: 1
    expectedPods: 3
    observedGeneration: 1
- apiVersion: scheduling.k8s.io/v1
  description: This priority class should be used for user facing OpenShift workload
    pods only.
  kind: PriorityClass
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: openshift-user-critical
    resourceVersion: "7987"
    uid: 020ab4c2-7e15-5410-9924-b99e47e6a7e1
  preemptionPolicy: PreemptLowerPriority
  value: 1000000000
- apiVersion: scheduling.k8s.io/v1
  description: Used for system critical pods that must run in the cluster, but can
    be moved to another node if necessary.
  kind: PriorityClass
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: system-cluster-critical
    resourceVersion: "8124"
    uid: 64430630-97ed-5221-a9d5-dfae04f929af
  preemptionPolicy: PreemptLowerPriority
  value: 2000000000
- apiVersion: scheduling.k8s.io/v1
  description: Used for system critical pods that must not be moved from their current
    node.
  kind: PriorityClass
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: system-node-critical
    resourceVersion: "8261"
    uid: a0c6d0c5-5a2e-51fa-a76a-5adc347184b7
  preemptionPolicy: PreemptLowerPriority
  value: 2000001000
- apiVersion: v1
  kind: LimitRange
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: shop-core-resource-limits
    namespace: shop
    resourceVersion: "8398"
    uid: d02ca3c8-5f7c-541f-a8f5-120b229ad3a3
  spec:
    limits:
    - default:
        cpu: 500m
        memory: 1536Mi
      defaultRequest:
        cpu: 50m
        memory: 256Mi
      type: Container
    - max:
        cpu: "8"
        memory: 16Gi
      type: Pod
- apiVersion: apps.openshift.io/v1
  kind: DeploymentConfig
  metadata:
    creationTimestamp: "2026-02-20T10:00:00Z"
    generation: 1
    name: billing
    namespace: legacy
    resourceVersion: "8535"
    uid: 67203d8f-eea3-584c-8137-079ee2eae462
  spec:
    replicas: 1
    selector:
      deploymentconfig: billing
    strategy:
      type: Rolling
    triggers:
    - type: ConfigChange
  status:
    availableReplicas: 1
    latestVersion: 3
    replicas: 1
- apiVersion: config.openshift.io/v1
  kind: ClusterVersion
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: version
    resourceVersion: "8672"
    uid: f4378a79-30e7-55c3-b763-f77cdaf20260
  spec:
    channel: stable-4.22
    clusterID: ae417bf2-84f7-5b00-ad28-71ef75abb643
  status:
    desired:
      version: 4.22.3
    history:
    - completionTime: "2026-02-01T08:00:00Z"
      state: Completed
      version: 4.22.3
- apiVersion: machineconfiguration.openshift.io/v1
  kind: MachineConfigPool
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: infra
    resourceVersion: "8809"
    uid: b6523f6d-21e0-54c0-8f0c-80aa7a1a9aab
  spec:
    machineConfigSelector:
      matchExpressions:
      - key: machineconfiguration.openshift.io/role
        operator: In
        values:
        - worker
        - infra
  status:
    machineCount: 1
    readyMachineCount: 0
    unavailableMachineCount: 1
- apiVersion: machine.openshift.io/v1beta1
  kind: Machine
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: shop-9xk4t-worker-0
    namespace: openshift-machine-api
    resourceVersion: "8946"
    uid: f98e9160-7d40-5dd5-b748-fa556ba8681b
  spec:
    lifecycleHooks: {}
  status:
    nodeRef:
      kind: Node
      name: worker-0.shop.example.com
    phase: Running
- apiVersion: route.openshift.io/v1
  kind: Route
  metadata:
    creationTimestamp: "2026-02-20T10:00:00Z"
    generation: 1
    name: web
    namespace: shop
    resourceVersion: "9083"
    uid: 37f1b74b-982b-566d-aecd-46d9b61b2191
  spec:
    host: web-shop.apps.shop.example.com
    to:
      kind: Service
      name: web
      weight: 100
- allowHostNetwork: false
  apiVersion: security.openshift.io/v1
  kind: SecurityContextConstraints
  metadata:
    creationTimestamp: "2026-02-01T08:00:00Z"
    generation: 1
    name: restricted-v2
    resourceVersion: "9220"
    uid: 84f9eeb6-cf9c-5bf0-bae5-3b3bbffebf1e
  priority: null
  users: []
  volumes:
  - configMap
  - emptyDir
  - projected
  - secret
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata:
    annotations:
      storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: master-0.shop.example.com
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: master-0.shop.example.com
      uid: c8ff4b01-4bcb-5d1e-95b8-05c1b77799dc
    resourceVersion: "9357"
    uid: 271271ce-eb41-5158-b694-39f9ce792e49
  spec:
    drivers: null
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata:
    annotations:
      storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: master-1.shop.example.com
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: master-1.shop.example.com
      uid: 598e95c1-08e4-56db-965a-b8588e414fcf
    resourceVersion: "9494"
    uid: 9e47a57d-56e6-5990-8e58-d79d03b6e865
  spec:
    drivers: null
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata:
    annotations:
      storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: master-2.shop.example.com
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: master-2.shop.example.com
      uid: 3d0db364-ab33-590c-820d-d82dd316159b
    resourceVersion: "9631"
    uid: 8dfb8d4b-5a42-5bf1-92eb-60987278f465
  spec:
    drivers: null
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata:
    annotations:
      storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: worker-0.shop.example.com
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-0.shop.example.com
      uid: cdff2c01-8873-5bd0-8f05-93dc562f8295
    resourceVersion: "9768"
    uid: 9abaeaaa-6c4e-5a42-a9da-0303221cbf52
  spec:
    drivers: null
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata:
    annotations:
      storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: worker-1.shop.example.com
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-1.shop.example.com
      uid: da8a7e9d-b0b5-5623-b89d-ec1b939a7104
    resourceVersion: "9905"
    uid: c510d916-d9cc-59ba-b913-233edc328271
  spec:
    drivers: null
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata:
    annotations:
      storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume
    creationTimestamp: "2026-02-01T08:00:00Z"
    name: infra-0.shop.example.com
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: infra-0.shop.example.com
      uid: 06174c68-c7f8-5eb3-830c-c5f46b0e000b
    resourceVersion: "10042"
    uid: c47c0b7e-a1a0-5a73-b7b8-03846e113224
  spec:
    drivers: null
- action: Scheduling
  apiVersion: v1
  eventTime: "2026-03-01T07:45:01.213401Z"
  firstTimestamp: null
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: checkout-1-c330e
    namespace: shop
    resourceVersion: "10179"
    uid: 9a9b3668-fc86-5cec-a329-3efd07f61321
  kind: Event
  lastTimestamp: null
  message: '0/6 nodes are available: 1 node(s) were unschedulable, 2 Insufficient
    cpu, 3 node(s) had untolerated taint(s).'
  metadata:
    creationTimestamp: "2026-03-01T07:45:01Z"
    name: checkout-1-c330e.18a1f4c0ffee0001
    namespace: shop
    resourceVersion: "10316"
    uid: 70dd6e32-ce5a-5850-aeb6-eddfefc9c9f8
  reason: FailedScheduling
  reportingComponent: default-scheduler
  reportingInstance: default-scheduler-openshift
  source: {}
  type: Warning
kind: List
metadata:
  resourceVersion: ""
