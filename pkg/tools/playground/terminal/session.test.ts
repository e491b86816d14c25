import { setMaxListeners } from 'node:events';
import { TestPlayground, type TestTerminal } from './testing/test-terminal.ts';
import { Workstation } from './workstation.ts';

let playground: TestPlayground;
let terminal: TestTerminal;
let count = 0;

beforeAll(async () => {
  setMaxListeners(0);
  playground = await TestPlayground.start();
});
afterAll(async () => {
  setMaxListeners(10);
  await playground.plane.stop();
});
// Each test has its own session, directory and namespace.
beforeEach(async () => {
  const name = `test-${++count}`;
  terminal = playground.open();
  await terminal.run(`mkdir ${name} && cd ${name} && rm ~/.kube/config`);
  await terminal.run(`k create namespace ${name} && k config set-context --current --namespace ${name}`);
});
afterEach(() => terminal.session.close());

const startWeb = (): Promise<string> =>
  terminal.run(`k create deployment web --image=gcr.io/google-samples/kubernetes-bootcamp:v1 --replicas=2 &&
    k expose deployment web --port=80 --target-port=8080 --type=NodePort && k rollout status deployment/web && sleep 2`);

describe('line editing', () => {
  test('edits, recalls and cancels lines', async () => {
    expect((await terminal.type('cho wrld\x1b[D\x1b[D\x1b[Do\x01e\x05 x\x17\x7f')).output).toBe('world\n');
    expect((await terminal.type('\x1b[A!')).output).toBe('world!\n');
    expect((await terminal.type("echo 'open\recho never\x03echo next")).output).toBe('next\n');
  });

  test('completes commands, files and kubectl arguments', async () => {
    await terminal.run('echo hello > greeting.txt; k create configmap settings');
    for (const keys of ['bas', 'e6\t', 'gr\t']) await terminal.press(keys);
    expect((await terminal.type('')).output).toBe('aGVsbG8K\n');
    for (const keys of ['k descr\t', 'configmap sett\t']) await terminal.press(keys);
    expect((await terminal.type('| head -1')).output).toMatch(/^Name: +settings\n$/);
  });

  test('accepts a pasted here-document, and recalls it as one command', async () => {
    const manifest =
      'apiVersion: v1\rkind: Secret\rmetadata:\r  name: login\rdata:\r  user: $(echo -n ada | base64 -w0)';
    expect(await terminal.run(`kubectl apply -f - <<EOF\r${manifest}\rEOF`)).toBe('secret/login created\n');
    expect(await terminal.run('\x1b[A')).toBe('secret/login unchanged\n');
    expect(await terminal.run('k get secret login -o json | jq -r .data.user | base64 -d')).toBe('ada\n');
  });

  test('survives errors, and interrupts a watch with Ctrl-C', async () => {
    expect(await terminal.type('echo ${a b}')).toEqual({ status: 2, output: 'bash: ${a b}: bad substitution\n' });
    expect((await terminal.type('kubectl get pods --watch', 3000)).status).toBeUndefined();
    expect((await terminal.interrupt()).status).toBe(130);
    expect(await terminal.run('echo still here')).toBe('still here\n');
  });
});

describe('files', () => {
  test('keeps the home directory across reloads, and merges the changes of two tabs', async () => {
    const other = playground.open(new Workstation(playground.host));
    await terminal.run('echo one > ~/first; echo lost > /tmp/file; echo "alias greet=\'echo hi\'" >> ~/.bashrc');
    await other.run('echo two > ~/second');
    const reloaded = playground.open(new Workstation(playground.host));
    expect(await reloaded.run('cat first second; greet; ls /tmp')).toBe('one\ntwo\nhi\n');
    for (const { session } of [other, reloaded]) session.close();
  });

  test('warns if the browser cannot save the files', async () => {
    const save = (): never => {
      throw new Error('quota exceeded');
    };
    const full = playground.open(new Workstation({ ...playground.host, storage: { load: () => undefined, save } }));
    await full.run('echo kept > file');
    expect(await full.run('cat file')).toBe('kept\nwarning: the files in ~ could not be saved: quota exceeded\n');
    full.session.close();
  });

  test('uses the editor for files and for kubectl edit', async () => {
    await terminal.run('k create configmap colors --from-literal=sky=grey --dry-run=client -o yaml > map.yaml');
    playground.edit = (_, text) => text.replace('grey', 'blue');
    expect(await terminal.run('vi map.yaml && k create -f . && k get cm colors -o jsonpath={.data.sky}')).toMatch(
      /\nblue/,
    );
    playground.edit = (_, text) => text.replace('blue', 'red');
    expect(await terminal.run('k edit cm colors && k get cm colors -o jsonpath={.data.sky}')).toMatch(/edited\nred/);
    playground.edit = () => undefined;
    expect(await terminal.run('k edit cm colors')).toBe('Edit cancelled, no changes made.\n');
  });

  test('copies directories to and from a container', async () => {
    await terminal.run('k run box --image=busybox -- sleep 1h && k wait pod box --for=condition=Ready');
    await terminal.run(`mkdir -p in/deep; echo 안녕 > in/deep/${'n'.repeat(120)}; k cp in box:/tmp/copy`);
    expect(await terminal.run('k cp box:/tmp/copy out && cat out/deep/n*')).toBe('안녕\n');
  });
});

describe('network', () => {
  test('reaches a Service by name, ClusterIP and node port, and a pod by IP', async () => {
    await startWeb();
    const of = (object: string, path: string): string => `$(k get ${object} -o jsonpath={${path}})`;
    const nodePort = of('svc web', '.spec.ports[0].nodePort');
    for (const address of [
      'web',
      `web.test-${count}.svc.cluster.local`,
      of('svc web', '.spec.clusterIP'),
      `${of('pods', '.items[0].status.podIP')}:8080`,
      `node-2:${nodePort}`,
      `http://"$(minikube ip):${nodePort}"`,
      '$(minikube service web --url)',
    ])
      expect(await terminal.run(`curl ${address}`)).toMatch(/^Hello Kubernetes bootcamp! \| Running on: web-/);
    expect(await terminal.run('for i in {1..30}; do curl web; done | sort -u | wc -l')).toBe('2\n');
    expect(await terminal.type('curl example.com')).toMatchObject({ status: 6 });
    expect(await terminal.type('k scale deploy web --replicas=0; sleep 5; curl web')).toMatchObject({ status: 7 });
  });

  test('serves kubectl proxy to a second terminal, and port-forward from a background job', async () => {
    await startWeb();
    const second = playground.open();
    expect((await second.type('kubectl proxy', 1000)).output).toBe('Starting to serve on 127.0.0.1:8001\n');
    expect(await terminal.run('curl localhost:8001/version | jq -r .major')).toBe('1\n');
    expect((await terminal.type('kubectl proxy')).output).toContain('address already in use');
    await second.interrupt();
    expect((await terminal.type('curl localhost:8001/version')).status).toBe(7);
    second.session.close();
    await terminal.run('k port-forward svc/web 9000:80 & sleep 1');
    expect(await terminal.run('wget -qO- localhost:9000; jobs')).toMatch(
      /Hello Kubernetes[^]*Running +k\S* port-forward/,
    );
    expect((await terminal.type('kill %1; sleep 1; curl localhost:9000')).status).toBe(7);
  });

  test('enforces NetworkPolicies between pods', async () => {
    await startWeb();
    const fetch = (label: string) =>
      terminal.type(`k run c -qi --rm --restart=Never --image=busybox -l ${label} -- wget -T2 -qO- web </dev/null`);
    const apply = (spec: string) =>
      terminal.run(
        `k apply -f - <<< '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p}, spec: ${spec}}'`,
      );
    await apply(
      '{podSelector: {matchLabels: {app: web}}, ingress: [{from: [{podSelector: {matchLabels: {ok: ok}}}]}]}',
    );
    expect((await fetch('ok=ok')).output).toContain('Hello Kubernetes');
    expect((await fetch('ok=no')).output).toContain('download timed out');
    await apply('{podSelector: {}, policyTypes: [Egress], egress: [{ports: [{port: 8080}]}]}');
    expect((await fetch('ok=ok')).output).toContain("bad address 'web'");
  });
});

describe('kubectl', () => {
  test('hands the terminal to a shell in a container, and takes it back', async () => {
    await startWeb();
    await terminal.type('k exec -it deploy/web -- bash');
    expect((await terminal.type('curl localhost:8080')).output).toContain('Hello Kubernetes');
    expect((await terminal.type('exit 3')).status).toBe(3);
    expect(await terminal.run('echo hi | k exec -i deploy/web -- cat; hostname')).toBe('hi\ncoxswain\n');
  });

  test('rejects a context for another server or user instead of ignoring it', async () => {
    await terminal.run(
      'k config set-context ada --cluster=coxswain --user=ada; k config set-context far --cluster=far',
    );
    expect((await terminal.type('k get pods --context=ada')).output).toContain('selects another user');
    expect((await terminal.type('k config use-context far; k get pods')).output).toContain('cannot reach');
    expect((await terminal.type('k get pods --token=x')).output).toContain('one server and one user');
    expect((await terminal.type('k apply --context=coxswain -f https://example.com/a.yaml')).output).toContain(
      'no internet',
    );
  });

  test('a closed pipe ends a watch', async () => {
    expect(
      await terminal.run(
        'for name in a b; do sleep 2; k create cm $name >/dev/null; done & k get cm -w -o name | head -1',
      ),
    ).toMatch(/^configmap/);
  });
});
