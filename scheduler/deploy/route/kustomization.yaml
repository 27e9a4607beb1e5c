# For clusters whose default scheduler cannot be stopped: new pods outside kube-system are routed
# to this scheduler. It needs Kubernetes 1.36 or later: see scheduler/deploy/README.md. The image
# and config.yaml are the base's.
#
#   kubectl apply -k scheduler/deploy/route
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../cmd/kube-scheduler
- policy.yaml
components:
- ../redundant
