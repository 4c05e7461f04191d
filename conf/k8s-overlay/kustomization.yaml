# Your own settings: edit this directory, and then kubectl apply -k conf/k8s-overlay
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: quorum
resources:
  - ../k8s

# The image of the driver and the executors.
images:
  - name: quorum
    newName: registry.example.org/quorum
    newTag: 0.7.0

# All pods find these files in /etc/quorum-nightly; together they may have 1 MiB. Every night runs the *.conf among them, and then after.sh.
configMapGenerator:
  - name: quorum-nightly
    options: {disableNameSuffixHash: true}
    files:
      - spark.properties
      - penguins.conf
      - after.sh

# When a night begins (UTC), the seconds after which it is stopped, and the memory of its driver's pod: spark.driver.memory plus 2 GiB.
patches:
  - target: {kind: CronJob}
    patch: |-
      - {op: replace, path: /spec/schedule, value: "30 1 * * *"}
      - {op: replace, path: /spec/jobTemplate/spec/activeDeadlineSeconds, value: 79200}
      - {op: replace, path: /spec/jobTemplate/spec/template/spec/containers/0/resources/requests/memory, value: 6Gi}
      - {op: replace, path: /spec/jobTemplate/spec/template/spec/containers/0/resources/limits/memory, value: 6Gi}

# Tells the driver its own image, which it gives to the executors. This needs no change.
replacements:
  - source:
      kind: CronJob
      fieldPath: spec.jobTemplate.spec.template.spec.containers.0.image
    targets:
      - select: {kind: CronJob}
        fieldPaths:
          - spec.jobTemplate.spec.template.spec.containers.0.env.[name=IMAGE].value
