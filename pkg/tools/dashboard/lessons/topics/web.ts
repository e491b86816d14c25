interface DeploymentOptions {
  readonly replicas?: number;
  readonly image?: string;
  /** Additional fields of the pod spec, in YAML: `nodeSelector: { disk: ssd }`. */
  readonly pod?: string;
  /** Additional fields of the container. */
  readonly container?: string;
}

/** The Deployment that most lessons start with. Its pods have the label `app`. */
export const nginxDeployment = (
  name: string,
  { replicas = 1, image = 'nginx:1.28', pod = '', container = '' }: DeploymentOptions = {},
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

/** A Service on port 80. */
export const serviceManifest = (name: string, app: string, targetPort = 80): string => `
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${app} }, ports: [{ port: 80, targetPort: ${targetPort} }] }
`;
