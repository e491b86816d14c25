/** A pod that is ready as long as a page answers: what a Service is for, whatever way its answer comes. */
export const visitorOf = (address: string): string => `
---
apiVersion: v1
kind: Pod
metadata: { name: visitor }
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: visitor
      image: busybox
      command: [sleep, "1000000"]
      readinessProbe:
        exec: { command: [wget, -q, -T, "2", -O, /dev/null, "${address}"] }
        periodSeconds: 2
        timeoutSeconds: 5
`;
