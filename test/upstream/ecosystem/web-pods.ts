import type { Cluster } from './cluster.ts';

/** Returns a container that responds to HTTP requests for `/` and `/NAME` with `text`. */
export function webContainer(name: string, port: number, text: string): object {
  const script = `mkdir /www && cd /www && printf ${text} | tee index.html > ${name} && exec httpd -f -p ${port}`;
  return { name, image: 'busybox:1.37', command: ['sh', '-c', script] };
}

/** Returns the manifest of a pod with the label `app=NAME`. Its container `main` responds on port 8080 with NAME. */
export function webPod(name: string, spec: object = {}, metadata: object = {}): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name }, ...metadata },
    spec: { terminationGracePeriodSeconds: 1, containers: [webContainer('main', 8080, name)], ...spec },
  });
}

/** Sends a request from a pod. Returns the response, `dropped` if none arrives, or else the error of wget. */
export async function request(cluster: Cluster, pod: string, url: string): Promise<string> {
  const script = `wget -q -O - -T 10 ${url} 2>&1 || true`;
  const output = await cluster.kubectl('exec', pod, '--container=main', '--', 'sh', '-c', script);
  return output.includes('timed out') ? 'dropped' : output;
}
