/** A pod that is Ready while a URL responds. Checks use it to test a Service end to end. */
export const clientPod = (address: string): string => `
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
