interface Shape {
  readonly replicas?: number;
  readonly image?: string;
  /** More lines of the pod's spec, as YAML in one line each: `nodeSelector: { disk: ssd }`. */
  readonly pod?: string;
  /** More lines of the container. */
  readonly container?: string;
}

/** A Deployment of web servers, which most lessons begin with. Its pods have the label `app`. */
export const webServers = (
  name: string,
  { replicas = 1, image = 'nginx:1.28', pod = '', container = '' }: Shape = {},
): string => `
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      ${pod}
      containers:
        - name: nginx
          image: ${image}
          ${container}
`;

/** A Service at port 80. */
export const serviceOf = (name: string, app: string, targetPort = 80): string => `
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${app} }, ports: [{ port: 80, targetPort: ${targetPort} }] }
`;
