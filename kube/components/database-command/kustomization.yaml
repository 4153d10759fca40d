# The shared part of components/outbox and components/mirror; do not add it to an overlay.
# It completes a single Deployment that has only a name and a command.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - network.yaml

patches:
  - path: deployment.yaml
    target:
      kind: Deployment

# The Deployment's name replaces each NAME.
replacements:
  - source: {kind: Deployment, fieldPath: metadata.name}
    targets:
      - select: {kind: Deployment}
        fieldPaths:
          - spec.selector.matchLabels.[app.kubernetes.io/name]
          - spec.template.metadata.labels.[app.kubernetes.io/name]
          - spec.template.spec.containers.0.envFrom.1.secretRef.name
          - spec.template.spec.volumes.0.secret.secretName
        options: {delimiter: "-", index: 0}
      - select: {kind: NetworkPolicy}
        fieldPaths:
          - metadata.name
          - spec.podSelector.matchLabels.[app.kubernetes.io/name]
