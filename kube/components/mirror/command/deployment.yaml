apiVersion: apps/v1
kind: Deployment
metadata:
  name: replicated-log-mirror
spec:
  template:
    spec:
      containers:
        - name: command
          command: [replicated-log, mirror, orders, "order-*"]
