/** Every way in which a stream travels between a user and a pod or a node. */
import { writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import path from 'node:path';
import { duplexPair, PassThrough, type Readable, type Writable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import Docker from 'dockerode';
import { runInProcess } from '../../../cmd/kubectl/main.ts';
import { onNormalEnd } from '../../../pkg/base/splice.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { openCommand } from '../../../pkg/cluster/drivers/docker/container-exec.ts';
import { RelayClient, serveRelay } from '../../../pkg/cluster/drivers/docker/relay.ts';
import { forwardConnections } from '../../../pkg/cluster/network/forwarding/forward.ts';
import { loopback, NodeRig, stdoutFrames } from './node-rig.ts';
import type { Receiver, Sender } from './peers.ts';

export interface Kubectl {
  readonly exitCode: Promise<number>;
  readonly stderr: () => string;
}

/** A rig, and the processes of a user who connects to it. */
export class Workbench {
  readonly rig = new NodeRig();
  readonly #kubeconfig = path.join(temporaryDirectory('streams-'), 'kubeconfig');
  readonly #interrupt = new AbortController();
  #server = '';

  async start(): Promise<this> {
    writeFileSync(this.#kubeconfig, '');
    this.#server = await this.rig.start();
    return this;
  }

  /** Like a process, the command ends when its standard output is closed. */
  kubectl(line: string, streams: { readonly stdin?: Readable; readonly stdout?: Writable } = {}): Kubectl {
    const { stdin = new PassThrough(), stdout = new PassThrough().resume() } = streams;
    let errors = '';
    const stderr = new PassThrough().on('data', (text: Buffer) => (errors += text.toString()));
    stdout.on('close', () => this.interrupt());
    const args = [`--kubeconfig=${this.#kubeconfig}`, `--server=${this.#server}`, ...line.split(' ')];
    return { exitCode: runInProcess(args, { stdin, stdout, stderr }, this.#interrupt.signal), stderr: () => errors };
  }

  /** Starts `port-forward` or `proxy`, and returns its local port. */
  async listen(line: string): Promise<Kubectl & { readonly port: number }> {
    let output = '';
    const stdout = new PassThrough().on('data', (text: Buffer) => (output += text.toString()));
    const kubectl = this.kubectl(line, { stdout });
    const port = await until(() => /127\.0\.0\.1:(\d+)/.exec(output)?.[1], { details: kubectl.stderr });
    return { ...kubectl, port: Number(port) };
  }

  interrupt(): void {
    this.#interrupt.abort(new Error('interrupted'));
  }

  async stop(): Promise<void> {
    this.interrupt();
    await this.rig.stop();
  }
}

/** Carries the data, and rejects if the user can tell that it is incomplete. */
type Route = (workbench: Workbench, sender: Sender, receiver: Receiver) => Promise<void>;

const ignore = (): void => undefined;

async function succeeds({ exitCode, stderr }: Kubectl): Promise<void> {
  const code = await exitCode;
  if (code !== 0) throw new Error(`exit code ${code}: ${stderr()}`);
}

function commandOutput(line: string): Route {
  return (workbench, sender, receiver) => {
    workbench.rig.process = (engine) => {
      engine.on('close', () => sender.destroy());
      pipeline(sender, stdoutFrames, engine).catch(ignore);
    };
    return succeeds(workbench.kubectl(line, { stdout: receiver }));
  };
}

function commandInput(line: string): Route {
  return (workbench, sender, receiver) => {
    workbench.rig.process = (engine) => {
      engine.pipe(receiver).on('close', () => engine.end());
    };
    return succeeds(workbench.kubectl(line, { stdin: sender }));
  };
}

const followLog: Route = (workbench, sender, receiver) => {
  workbench.rig.log = (response) => void pipeline(sender, response).catch(ignore);
  return succeeds(workbench.kubectl('logs -f box', { stdout: receiver }));
};

const proxyLog: Route = async (workbench, sender, receiver) => {
  workbench.rig.log = (response) => void pipeline(sender, response).catch(ignore);
  const { port } = await workbench.listen('proxy --port=0');
  const request = get({ host: loopback, port, path: '/api/v1/namespaces/default/pods/box/log', agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  await pipeline(response, receiver);
};

/** Opens a port that leads to the target port, and returns it. */
type Forwarder = (workbench: Workbench, targetPort: number) => Promise<number>;

export const forwarders: Readonly<Record<string, Forwarder>> = {
  'kubectl port-forward': async (workbench, port) => {
    return (await workbench.listen(`port-forward box :${port} --address=${loopback}`)).port;
  },
  'the port forwarder': (workbench, port) => {
    const front = createServer();
    forwardConnections(front, () => [{ host: loopback, port }]);
    return workbench.rig.serve(front);
  },
  "the docker driver's relay": (workbench, port) => {
    const [hostSide, containerSide] = duplexPair();
    void serveRelay(containerSide);
    const front = createServer().on('close', () => containerSide.destroy());
    new RelayClient(() => Promise.resolve(hostSide)).pass(front, () => [{ host: loopback, port }]);
    return workbench.rig.serve(front);
  },
};

function send(sender: Sender, socket: Socket): void {
  sender.on('error', () => socket.resetAndDestroy());
  socket.on('error', ignore).on('close', () => sender.destroy());
  sender.pipe(socket).resume();
}

/** Rejects if the connection is reset. */
export async function receive(socket: Socket, receiver: Receiver): Promise<void> {
  receiver.on('close', () => socket.destroy());
  socket.pipe(receiver, { end: false });
  onNormalEnd(socket, () => receiver.end());
  socket.on('error', (err) => receiver.destroy(err));
  await finished(receiver);
}

function connection(forwarder: Forwarder, direction: 'download' | 'upload'): Route {
  return async (workbench, sender, receiver) => {
    const target: Server = createServer({ allowHalfOpen: true });
    const port = await forwarder(workbench, await workbench.rig.serve(target));
    const client = connect({ host: loopback, port, allowHalfOpen: true });
    const [server] = (await once(target, 'connection')) as [Socket];
    send(sender, direction === 'download' ? server : client);
    await receive(direction === 'download' ? client : server, receiver);
  };
}

export const routes: Readonly<Record<string, Route>> = {
  'the output of kubectl exec': commandOutput('exec box -- cat large'),
  'the input of kubectl exec': commandInput('exec -i box -- wc'),
  'the output of kubectl attach': commandOutput('attach box'),
  'kubectl logs -f': followLog,
  'kubectl proxy': proxyLog,
  ...Object.fromEntries(
    Object.entries(forwarders).flatMap(([name, forwarder]) => [
      [`a download through ${name}`, connection(forwarder, 'download')],
      [`an upload through ${name}`, connection(forwarder, 'upload')],
    ]),
  ),
};

/** Carries the output of a command on a node of the docker driver, which `coxswain shell` reads in the same way. */
export async function nodeCommandOutput(sender: Sender, receiver: Receiver): Promise<void> {
  const [stream, engine] = duplexPair();
  const container = new Docker().getContainer('node');
  container.exec = () => Promise.resolve({ start: () => Promise.resolve(stream) }) as never;
  const command = await openCommand(container, ['cat', 'large']);
  command.pipe(receiver);
  await Promise.all([pipeline(sender, stdoutFrames, engine), once(receiver, 'finish')]);
}
