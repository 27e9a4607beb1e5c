# Part of ../replace and ../route: when all pods depend on the scheduler, one replica is not enough.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- pdb.yaml
patches:
- patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: preemption-scheduler
      namespace: kube-system
    spec:
      replicas: 2
      strategy:
        rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
      template:
        spec:
          affinity:
            podAntiAffinity:
              # Only preferred, so that a cluster of one node can roll it out.
              preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                podAffinityTerm:
                  topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {app: preemption-scheduler}
                  matchLabelKeys: [pod-template-hash]
