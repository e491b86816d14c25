import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Exercise, Suite } from './adaptation.ts';
import { stepsOf } from './markdown.ts';

/** Returns each command of a page as an exercise of its own. */
const commandsOf = (directory: string, page: string): readonly Exercise[] =>
  stepsOf(readFileSync(path.join(directory, 'content/en/docs', page), 'utf8')).flatMap((step) =>
    'command' in step ? [{ title: step.command, steps: [step] }] : [],
  );

const modules = ['deploy-app/deploy', 'explore/explore', 'expose/expose', 'scale/scale', 'update/update'];
const greeting = /Hello Kubernetes bootcamp! \| Running on: kubernetes-bootcamp-/;

/** Modules 2 to 6 of the "Kubernetes Basics" tutorial. Module 1 installs minikube. */
export const basics: Suite = {
  name: 'basics',
  target: 1,
  load: (directory) => {
    const all = modules.flatMap((name) => commandsOf(directory, `tutorials/kubernetes-basics/${name}-intro.md`));
    // The address is that of a tunnel which minikube opens on Docker Desktop.
    const commands = all.filter(({ title }) => !/^minikube |^curl 127\.0\.0\.1:/.test(title));
    const session = commands.findIndex(({ title }) => /exec -ti .* bash$/.test(title));
    const inContainer = commands.splice(session + 1, 2).flatMap(({ steps }) => steps);
    return [commands.map((one, at) => (at === session ? { ...one, steps: [...one.steps, ...inContainer] } : one))];
  },
  adaptations: [
    // Module 3 starts the proxy of module 2 again.
    { title: /^kubectl proxy/, inBackground: true, errors: /address already in use/, output: /127\.0\.0\.1:8001/ },
    { title: /\/version$/, output: /"gitVersion"/ },
    { title: /8080(\/proxy\/)?$(?<!--port 8080)/, output: greeting },
    { title: /exec -ti .* bash$/, output: /createServer[^]*Hello Kubernetes bootcamp! \| Running on: kubernetes-/ },
    { title: /^kubectl expose/, output: /exposed/ },
    // Module 4 shows that the request fails after it has deleted the Service.
    { title: /minikube ip/, errors: /Failed to connect/, output: /Running on: kubernetes-bootcamp-|Failed to connect/ },
    { title: /rollout status/, output: /successfully rolled out/ },
  ],
};

const pod = (name: string, labels = 'app=none'): string =>
  `kubectl delete pod ${name} --now --ignore-not-found; kubectl run ${name} --image=nginx -l ${labels}`;
const deployment = (name: string, more = ''): string =>
  `kubectl create deployment ${name} --image=nginx ${more} --dry-run=client -o yaml | kubectl apply -f -`;
const controller = (kind: string, name: string): string => `kubectl apply -f - <<END
apiVersion: ${kind === 'ReplicaSet' ? 'apps/v1' : 'v1'}
kind: ${kind}
metadata: {name: ${name}}
spec:
  selector: ${kind === 'ReplicaSet' ? `{matchLabels: {of: ${name}-set}}` : `{of: ${name}}`}
  template:
    metadata: {labels: {of: ${name}${kind === 'ReplicaSet' ? '-set' : ''}}}
    spec: {containers: [{name: web, image: nginx}]}
END`;
const configMap = (name: string, file: string): string =>
  `kubectl create configmap ${name} --dry-run=client -o yaml > ${file}`;

const probed = {
  spec: { template: { spec: { containers: [{ name: 'nginx', livenessProbe: { tcpSocket: { port: 80 } } }] } } },
};

/** A pod that has restarted once, and that has a standard input. */
const myPod = `kubectl apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: my-pod, labels: {name: myLabel}}
spec:
  volumes: [{name: state, emptyDir: {}}]
  containers:
  - name: my-container
    image: busybox
    stdin: true
    volumeMounts: [{name: state, mountPath: /state}]
    command: [sh, -c, 'echo started; test -f /state/ran && sleep 1d; touch /state/ran']
END
sleep 5`;

/** The kubectl quick reference. Its commands assume objects and files, which the adaptations create. */
export const reference: Suite = {
  name: 'reference',
  target: 0.95,
  load: (directory) => [commandsOf(directory, 'reference/kubectl/quick-reference.md')],
  adaptations: [
    {
      title: /./,
      replace: [
        [/my-node|k8s-node-1|(?<=nodes )foo/g, 'node-3'],
        ['POD_NAME', 'my-pod'],
      ],
    },
    // `source` succeeds even if the substituted command fails.
    { title: /^source .*zsh/, output: /compdef/ },
    { title: /use-context my-cluster-name/, setup: 'kubectl config set-context my-cluster-name' },
    { title: /unset users.foo/, setup: 'kubectl config set-credentials foo --token=x' },
    // The reference has switched to contexts of clusters that do not exist.
    { title: /^alias kx/, setup: 'rm ~/.kube/config' },
    { title: /apply -f .\/my-manifest/, setup: configMap('manifest', 'my-manifest.yaml') },
    { title: /my1.yaml/, setup: `${configMap('one', 'my1.yaml')}; ${configMap('two', 'my2.yaml')}` },
    { title: /-f .\/dir/, setup: `mkdir dir; ${configMap('three', 'dir/three.yaml')}` },
    { title: /my-dep /, setup: deployment('my-dep') },
    { title: /get pod my-pod/, setup: myPod },
    {
      title: /configmap myconfig/,
      setup: 'kubectl create configmap myconfig --from-literal=ca.crt=CERT',
      output: /^CERT/m,
    },
    {
      title: /key-name-with-dashes/,
      setup: 'kubectl create secret generic my-secret --from-literal=key-name-with-dashes=x',
      output: /^eA==/m,
    },
    { title: /^sel=/, setup: controller('ReplicationController', 'my-rc') },
    { title: /^JSONPATH=/, output: /node-1:.*Ready=True/ },
    {
      title: /secretKeyRef/,
      setup: 'kubectl set env deployment/my-dep --from=secret/my-secret; sleep 5',
      output: /^"my-secret"$/m,
    },
    { title: /jq -c 'paths/, output: /^"items\.0\.metadata\.name"$/m },
    { title: /^for pod in/, setup: 'kubectl delete cronjob/hello job/hello; sleep 5', output: /HOSTNAME=my-pod/ },
    { title: /nginx-deployment --subresource=status/, setup: deployment('nginx-deployment') },
    { title: /www=image:v2/, setup: `kubectl create deployment frontend --image=www` },
    { title: /cat pod.json/, setup: `${pod('replaced')}; sleep 3; kubectl get pod replaced -o json > pod.json` },
    { title: /expose rc nginx/, setup: controller('ReplicationController', 'nginx') },
    { title: /pod mypod/, setup: 'kubectl run mypod --image=myimage:v1', output: /replaced/ },
    { title: /autoscale deployment foo/, setup: deployment('foo') },
    {
      title: /patch pod valid-pod -p/,
      setup: `kubectl run valid-pod --image=nginx --dry-run=client -o yaml | sed '/image:/,$s/valid-pod/kubernetes-serve-hostname/' | kubectl create -f -`,
    },
    {
      title: /valid-deployment/,
      setup: `${deployment('valid-deployment')}; kubectl patch deployment valid-deployment -p '${JSON.stringify(probed)}'`,
    },
    { title: /patch sa default/, setup: `kubectl patch sa default -p '{"secrets":[{"name":"first"}]}'` },
    {
      title: /^kubectl edit svc/,
      setup: 'kubectl create service clusterip docker-registry --tcp=5000',
      edit: ['port: 5000', 'port: 5001'],
      output: /edited/,
    },
    { title: /rs\/foo/, setup: controller('ReplicaSet', 'foo') },
    { title: /-f foo.yaml/, setup: 'kubectl get rs foo -o yaml > foo.yaml' },
    { title: /deployment\/mysql/, setup: deployment('mysql', '--replicas=2') },
    {
      title: /rc\/foo/,
      setup: ['foo', 'bar', 'baz'].map((name) => controller('ReplicationController', name)).join('\n'),
    },
    { title: /pod unwanted/, setup: `kubectl delete rc,rs,hpa --all; ${pod('unwanted')}` },
    {
      title: /pod,service baz foo/,
      setup: 'for name in baz foo; do kubectl run $name --image=nginx --port=80 --expose; done',
    },
    {
      title: /-n my-ns/,
      setup: 'kubectl create namespace my-ns; sleep 1; kubectl run -n my-ns web --image=nginx',
      output: /deleted/,
    },
    {
      title: /pattern1/,
      setup: 'kubectl create namespace mynamespace; sleep 1; kubectl run -n mynamespace pattern2 --image=nginx',
      output: /"pattern2" deleted/,
    },
    { title: /^kubectl logs my-pod +#/, setup: myPod },
    { title: /^kubectl logs (?!deploy)/, output: /^started$/m },
    { title: /port-forward/, output: /Forwarding from/ },
    { title: /cp \/tmp\/foo_dir/, setup: 'mkdir /tmp/foo_dir; echo one > /tmp/foo_dir/file; echo two > /tmp/foo' },
    {
      title: /cp \/tmp\/foo my-namespace/,
      setup:
        'kubectl create namespace my-namespace; sleep 1; kubectl run -n my-namespace my-pod --image=nginx; sleep 3',
    },
    { title: /cp my-namespace/, setup: 'kubectl cp /tmp/foo my-namespace/my-pod:/tmp/foo' },
    {
      title: /^tar cf/,
      setup: `kubectl exec -n my-namespace my-pod -- sh -c 'rm /tmp/bar; mkdir /tmp/bar'; rm /tmp/bar; mkdir /tmp/bar`,
    },
    {
      title: /logs deploy\/my-deployment +#/,
      setup: `${deployment('my-deployment').replace('|', "| sed 's/name: nginx/name: my-container/' |")}; sleep 3`,
    },
    {
      title: /my-service 5000 /,
      setup: `kubectl expose deployment my-deployment --name=my-service --port=5000 --dry-run=client -o yaml | sed 's/- port:/- name: my-service-port\\n    port:/' | kubectl apply -f -`,
    },
    // As in a real cluster, drain refuses to evict pods that no controller manages.
    { title: /kubectl drain/, setup: 'kubectl delete pods -A --field-selector=spec.nodeName=node-3 --now' },
  ],
};
