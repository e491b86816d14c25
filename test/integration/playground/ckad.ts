import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Exercise, Suite } from './adaptation.ts';
import { stepsOf } from './markdown.ts';

/** The name of the newest object that matches. */
const newest = (query: string): string =>
  `$(kubectl get ${query} --sort-by=.metadata.creationTimestamp -o jsonpath='{.items[-1:].metadata.name}')`;
const field = (object: string, jsonPath: string): string => `$(kubectl get ${object} -o jsonpath='{${jsonPath}}')`;

const exercisesOf = (markdown: string): readonly Exercise[] =>
  markdown
    .split(/^### /m)
    .slice(1)
    .map((section) => ({
      title: section.slice(0, section.indexOf('\n')).trim(),
      steps: stepsOf(section.replace(/\[PUT .*\]/, '<IP>')),
    }));

/** Chapters a to g of the CKAD exercises. The later chapters are mostly about Helm and Podman. */
export const ckad: Suite = {
  name: 'ckad',
  target: 0.85,
  load: (directory) =>
    readdirSync(directory)
      .filter((name) => /^[a-g]\..*\.md$/.test(name))
      .sort()
      .map((name) => exercisesOf(readFileSync(path.join(directory, name), 'utf8'))),
  adaptations: [
    { title: /^Create the pod that was just described/, file: 'pod.yaml', errors: /already exists/ },
    { title: /busybox pod \(using YAML\)/, file: 'envpod.yaml', output: /HOSTNAME=busybox/ },
    { title: /busybox pod \(using kubectl/, output: /HOSTNAME=busybox/ },
    { title: /^Change pod's image/, output: /nginx:1\.24\.0\n$/ },
    {
      title: /ip created in previous/,
      replace: [[/10\.1\.1\.131(?=:)/, field('pod nginx', '.status.podIP')]],
      output: /(Welcome to nginx[^]*){6}/,
    },
    // The container restarted because of its new image. With restartPolicy Never, it has no previous instance.
    { title: /previous instance/, errors: /previous terminated container .* not found/ },
    { title: /echoes 'hello world'|^Do the same/, output: /^hello world$/m },
    { title: /set an env value/, output: /^val1$/m },
    {
      title: /^Create a Pod with two containers/,
      edit: [/ {2}dnsPolicy/, '  - {name: busybox2, image: busybox, args: [sleep, "3600"]}\n  dnsPolicy'],
      output: /^etc$/m,
    },
    { title: /busybox init container/, file: 'pod-init.yaml', output: /^Test$/m },
    { title: /^Change the labels/, output: /labeled/ },
    { title: /^Check the annotations/, output: /nginx1 +my description/ },
    { title: /accelerator=nvidia/, replace: [['<your-node-name>', 'node-1']] },
    { title: /^Taint a node/, replace: [['node1', 'node-3']], output: /tier=frontend:NoSchedule/ },
    { title: /^Create a deployment with image nginx:1.18/, edit: ['replicas: 1', 'replicas: 2'] },
    { title: /replica set that was created/, replace: [[/nginx-7\w+/, newest('rs')]], output: /kind: ReplicaSet/ },
    {
      title: /one of the pods|^Undo the latest/,
      replace: [[/nginx-\w{10}-\w{5}/, newest('pods -l app=nginx')]],
      output: /nginx:1\.18\.0/,
    },
    { title: /something's wrong with the rollout/, output: /ErrImagePull|ImagePullBackOff/ },
    { title: /second revision/, output: /Image: +nginx:1\.19\.8[^]*successfully rolled out/ },
    { title: /fourth revision/, output: /nginx:1\.91/ },
    { title: /^Resume the rollout/, output: /Image:\s+nginx:1\.19\.9/ },
    // The second alternative deletes what the first has deleted.
    {
      title: /^Delete the deployment and the horizontal/,
      errors: /NotFound/,
      output: /"nginx" deleted[^]*"nginx" deleted/,
    },
    { title: /canary deployment/, output: /^version-1$[^]*^version-2$/m },
    {
      title: /^Wait till it's done/,
      replace: [['pi-****', newest('pods -l job-name=pi')]],
      errors: /jobs.batch "pi" not found/,
      output: /^3\.14159265358979\d{1985}$/m,
    },
    { title: /^Follow the logs for the pod/, replace: [['busybox-ptx58', newest('pods')]], output: /hello\nworld/ },
    { title: /run 5 times/, replace: [[/ -w .*/, ' -w; kubectl get job busybox']], output: /busybox +Running +2\/5/ },
    {
      title: /^See its logs and delete it/,
      setup: 'sleep 60',
      replace: [['<busybox-***>', newest('pods')]],
      output: /Hello from the Kubernetes cluster/,
    },
    {
      title: /^Create the same cron job again/,
      setup: `kubectl create cronjob busybox --image=busybox --schedule='* * * * *' -- echo again`,
      replace: [[/busybox-\d+-\w+/, newest('pods')]],
      output: /^again$/m,
    },
    {
      title: /^Create a job from cronjob/,
      setup: `kubectl create cronjob sample-cron-job --image=busybox --schedule='0 0 * * *'`,
    },
    { title: /variable called 'option'/, output: /option=val5/ },
    { title: /configMap 'anotherone'/, output: /var7=val7/ },
    { title: /configMap 'cmvolume'/, output: /^val8/m },
    { title: /namespace named limitrange/, file: '1.yaml' },
    { title: /requests 250Mi/, file: '2.yaml' },
    {
      title: /^Attempt to create a pod/,
      replace: [[/^Error from server.*/, '']],
      errors: /exceeded quota/,
      output: /exceeded quota: my-rq/,
    },
    { title: /`cpu=0.5`/, output: /requests.cpu: 500m\/1/ },
    { title: /^Get the value of mysecret2/, output: /(^admin$[^]*){4}/m },
    { title: /mysecret2 in a volume|called 'USERNAME'/, output: /^admin/m },
    { title: /'ext-service-secret'/, setup: 'kubectl create namespace secret-ops' },
    {
      title: /consume the Secret as Volume/,
      setup: 'kubectl delete pod consumer -n secret-ops --now',
      replace: [[/^k exec/, 'k create -f nginx.yaml; sleep 3; k exec']],
    },
    { title: /uses 'myuser' as a service account/, file: 'pod.yaml', output: /^myuser$/m },
    { title: /^Modify the pod.yaml/, file: 'pod.yaml', output: /delay=5s .*period=5s/ },
    {
      title: /^Lots of pods are running/,
      setup: `kubectl run sick --image=nginx --overrides='{"spec":{"containers":[{"name":"sick","image":"nginx","livenessProbe":{"exec":{"command":["false"]}}}]}}'; sleep 30`,
      output: /^default\/sick$/m,
    },
    { title: /runs `i=0; while/, output: /^30: /m },
    { title: /'ls \/notexist'/, output: /No such file or directory/ },
    { title: /runs 'notexist'/, output: /executable file not found/ },
    {
      title: /^Get service's ClusterIP/,
      setup: `kubectl run busybox --image=busybox --restart=Never -- true; kubectl delete pod busybox --now`,
      replace: [['<IP>', '$NGINX_SERVICE_HOST']],
      output: /(Welcome to nginx[^]*){4}/,
    },
    {
      title: /^Convert the ClusterIP to NodePort/,
      edit: ['type: ClusterIP', 'type: NodePort'],
      replace: [['NODE_IP:31931', `$(minikube ip):${field('svc nginx', '.spec.ports[0].nodePort')}`]],
      output: /Welcome to nginx/,
    },
    {
      title: /^Get the pod IPs/,
      replace: [
        [/--rm -- sh$/, `--rm --env=POD_IP=${field('pods -l app=foo', '.items[0].status.podIP')} -- sh`],
        ['<POD_IP>', '$POD_IP'],
      ],
      output: /(Hello world from foo-[^]*){7}/,
    },
    {
      title: /connect via wget to foo service/,
      replace: [
        ['<SERVICE_CLUSTER_IP>', '$FOO_SERVICE_HOST'],
        [/^kubectl delete svc foo/, 'exit\nkubectl delete svc foo'],
      ],
      output: /(Hello world from foo-[^]*){2}/,
    },
    { title: /Create a NetworkPolicy/, errors: /download timed out/, output: /download timed out[^]*Welcome to nginx/ },
    {
      title: /mount an emptyDir/,
      replace: [
        [
          /^kubectl exec -it busybox -c busybox2/,
          'kubectl create -f pod.yaml; sleep 3; kubectl exec -it busybox -c busybox2',
        ],
      ],
      output: /on \/etc\/foo [^]*^root$/m,
    },
    { title: /^Create a PersistentVolumeClaim for/, output: /mypvc +Bound/ },
    // The exercise ends by looking at pods that it has just deleted.
    {
      title: /^Create a second pod which is identical/,
      edit: [/name: busybox\nspec/, 'name: busybox2\nspec'],
      errors: /pods "busybox2?" not found/,
      output: /^passwd$/m,
    },
    { title: /to your local folder/, output: /^root:x:0:0/m },
  ],
};
