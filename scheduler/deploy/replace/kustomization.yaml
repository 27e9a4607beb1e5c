# The scheduler in the default scheduler's place. It stands by until you stop that one: see
# scheduler/deploy/README.md. The image is named in the base.
#
#   kubectl apply -k scheduler/deploy/replace
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../cmd/kube-scheduler
components:
- ../redundant
configMapGenerator:
- name: preemption-scheduler-config
  namespace: kube-system
  behavior: replace
  files:
  - config.yaml
