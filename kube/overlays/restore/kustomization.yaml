# Stops the nodes and restores a backup. Apply it only as one of the steps in kube/README.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

# If your overlay sets a namespace, set the same here.
resources:
  - ../five-nodes # your overlay

components:
  - ../../components/restore

patches:
  - target:
      kind: Job
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/env/0/value
        value: newest.backup # or an older file; the output of a backup job lists them
