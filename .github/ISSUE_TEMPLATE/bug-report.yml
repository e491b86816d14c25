name: Bug report
description: Report something that does not work as documented, or as in Kubernetes.
labels: [bug]
body:
  - type: textarea
    id: steps
    attributes:
      label: What did you do, and what happened?
      description: Include the commands, the config file and the manifests that reproduce it.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
      description: If it works on kind or another cluster, say which version.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of "coxswain version" and "coxswain doctor"
      render: text
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: >-
        Run `coxswain logs NAME logs`, and attach that directory as an archive. If `coxswain create` fails, repeat it
        with `--retain` first. The directory has the logs of your pods, so check it for secrets.
