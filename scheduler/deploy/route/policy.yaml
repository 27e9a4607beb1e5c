apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: preemption-scheduler
spec:
  failurePolicy: Fail # a pod that reached the default scheduler could evict protected pods
  reinvocationPolicy: IfNeeded
  matchConstraints:
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: NotIn
        # Add the namespaces of what a node needs before it can run the scheduler, such as the CNI.
        values: [kube-system]
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      resources: [pods]
      operations: [CREATE, UPDATE]
  matchConditions:
  # The API server has already set this name on a pod without one.
  - name: names-default-scheduler
    expression: object.spec.schedulerName == 'default-scheduler'
  # The field is immutable. Applying a routed pod's manifest again must not set it back, and an
  # update of any other pod must not change it.
  - name: new-or-routed
    expression: oldObject == null || oldObject.spec.schedulerName == 'preemption-scheduler'
  # The scheduler cannot place its own first pod, in whichever namespace it is installed.
  - name: not-the-scheduler
    expression: >-
      object.spec.?serviceAccountName.orValue('') != 'preemption-scheduler' ||
      object.spec.?priorityClassName.orValue('') != 'system-cluster-critical'
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: 'replace', path: '/spec/schedulerName', value: 'preemption-scheduler'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: preemption-scheduler
spec:
  policyName: preemption-scheduler
