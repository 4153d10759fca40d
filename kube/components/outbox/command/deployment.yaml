apiVersion: apps/v1
kind: Deployment
metadata:
  name: replicated-log-outbox
spec:
  template:
    spec:
      containers:
        - name: command
          command: [replicated-log, outbox, shop, --pin]
