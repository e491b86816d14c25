import { request } from 'node:https';
import path from 'node:path';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { CredentialFiles } from '../../../pkg/client/credentials.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { eventually } from '../../integration/etcd/test-cluster.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { startLimitedEtcd } from './limited-etcd.ts';
import { LimitedProcess } from './limited-process.ts';
import type { Request } from './worst-inputs.ts';

interface Response {
  readonly status: number;
  /** The start of the body. */
  readonly text: string;
  readonly retryAfter: string | undefined;
}

/** An API server with limits on its heap and CPU time. */
export class LimitedServer extends LimitedProcess {
  #kubeconfig = path.join(this.directory, 'kubeconfig');
  #etcd: LimitedProcess | undefined;

  /** Starts the embedded control plane, which stores objects in memory. */
  static async inMemory(cpuSeconds: number, heapMb?: number): Promise<LimitedServer> {
    const server = new LimitedServer(
      cpuSeconds,
      (directory) => [
        bundledBinary('control-plane'),
        `--kubeconfig=${path.join(directory, 'kubeconfig')}`,
        '--controllers=serviceaccount-controller',
        '--scheduler=false',
        '--exit-with-parent',
      ],
      heapMb,
    );
    await server.output();
    return server;
  }

  /** Starts kube-apiserver and etcd. */
  static async withEtcd(cpuSeconds: number, heapMb?: number): Promise<LimitedServer> {
    const { etcd, clientPort } = await startLimitedEtcd(cpuSeconds);
    const port = await freePort();
    const files = await writeCredentials(path.join(etcd.directory, 'pki'), `https://127.0.0.1:${port}`, Date.now());
    const server = new LimitedServer(
      cpuSeconds,
      () => [
        bundledBinary('kube-apiserver'),
        `--etcd-servers=http://127.0.0.1:${clientPort}`,
        '--bind-address=127.0.0.1',
        `--secure-port=${port}`,
        `--client-ca-file=${files.caFile}`,
        `--token-auth-file=${files.tokenFile}`,
        `--tls-cert-file=${files.servingCertFile}`,
        `--tls-private-key-file=${files.servingKeyFile}`,
        `--service-account-key-file=${files.serviceAccountPublicFile}`,
        `--service-account-signing-key-file=${files.serviceAccountKeyFile}`,
        '--service-account-issuer=https://kubernetes.default.svc',
        '--authorization-mode=RBAC',
        '--disable-admission-plugins=ServiceAccount',
      ],
      heapMb,
    );
    server.#kubeconfig = files.adminKubeconfig;
    server.#etcd = etcd;
    await eventually(async () => {
      const { status, text } = await server.send({ method: 'GET', path: '/readyz' });
      if (status !== 200) throw new Error(text);
    });
    return server;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#etcd?.stop();
  }

  /** Rejects if the server has exited. */
  send({ method, path: target, body, headers }: Request): Promise<Response> {
    const config = loadKubeconfig(this.#kubeconfig);
    const options = {
      ...new CredentialFiles(config, new SystemClock()).tls(),
      method,
      path: target,
      headers,
      agent: false,
    };
    return new Promise((resolve, reject) => {
      request(config.server, options, (response) => {
        let text = '';
        response.on('data', (chunk: Buffer) => (text ||= chunk.toString('utf8', 0, 300)));
        const retryAfter = response.headers['retry-after'];
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text, retryAfter })).on('error', reject);
      })
        .on('error', (cause) => reject(new Error(`no response: ${cause.message}\n${this.log}`)))
        .end(body);
    });
  }
}
