import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { recordedFacts } from '../../../pkg/base/testing/recorded.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials, type Credentials } from '../../support/control-plane/credentials.ts';
import { bodyOf, operationsOf, urlOf, verdictOf, type Operation, type PathFacts } from './operations.ts';
import { coverageReport, type Probed } from './report.ts';

/** Writes docs/reference/api-coverage.md. With --check, it fails if that file is out of date. */

const root = path.resolve(process.argv[1] ?? '', '../../../..');
const page = path.join(root, 'docs/reference/api-coverage.md');
/** No probe should take long. Upstream rejects an invalid upgrade request immediately. */
const answerMaxMs = 15_000;
const atOnce = 8;

const say = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

interface Reply {
  readonly status: number;
  readonly text: string;
}

function send(agent: Agent, port: number, token: string, operation: Operation): Promise<Reply> {
  const body = bodyOf(operation.method);
  return new Promise((resolve, reject) => {
    const outgoing = request(
      {
        host: '127.0.0.1',
        port,
        agent,
        method: operation.method,
        path: urlOf(operation),
        timeout: answerMaxMs,
        headers: {
          authorization: `Bearer ${token}`,
          ...(body === undefined ? {} : { 'content-type': body.type, 'content-length': Buffer.byteLength(body.text) }),
        },
      },
      (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('close', () => {
          resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() });
        });
      },
    );
    outgoing.on('timeout', () => {
      outgoing.destroy(new Error(`${operation.method} ${urlOf(operation)}: no response within ${answerMaxMs} ms`));
    });
    outgoing.on('error', reject);
    outgoing.end(body?.text);
  });
}

async function probeAll(
  port: number,
  { caFile, tokenFile }: Credentials,
  operations: readonly Operation[],
): Promise<readonly Probed[]> {
  const token = readFileSync(tokenFile, 'utf8').split(',')[0] ?? '';
  const agent = new Agent({ ca: readFileSync(caFile), servername: 'kubernetes', keepAlive: true, maxSockets: atOnce });
  const probed: Probed[] = [];
  for (let at = 0; at < operations.length; at += atOnce) {
    probed.push(
      ...(await Promise.all(
        operations.slice(at, at + atOnce).map(async (operation) => {
          const { status, text } = await send(agent, port, token, operation);
          return { operation, verdict: verdictOf(operation, status, text) };
        }),
      )),
    );
  }
  agent.destroy();
  return probed;
}

async function main(): Promise<number> {
  const clock = new SystemClock();
  const dir = mkdtempSync(path.join(tmpdir(), 'coxswain-coverage-'));
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(dir, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  const controlPlane = new ControlPlane({
    dir,
    credentials,
    clock,
    bundle: path.resolve(root, process.env['COVERAGE_BUNDLE'] ?? 'dist/coxswain.cjs'),
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    etcdProgram: undefined,
    apiserverFlags: [],
  });
  try {
    await controlPlane.start();
    const facts = recordedFacts<PathFacts>('paths');
    const probed = await probeAll(api, credentials, operationsOf(facts));
    const text = coverageReport(probed, facts.version);
    say(`${probed.filter(({ verdict }) => verdict.served).length} of ${probed.length} operations are served`);
    if (!process.argv.includes('--check')) writeFileSync(page, text);
    else if (!existsSync(page) || readFileSync(page, 'utf8') !== text) {
      say(`${path.relative(root, page)} is stale: run "node test/upstream/api-coverage/run.ts"`);
      return 1;
    }
    return 0;
  } finally {
    await controlPlane.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

void main().then(
  (code) => {
    process.exitCode = code;
  },
  (err: unknown) => {
    say(err instanceof Error ? (err.stack ?? err.message) : String(err));
    process.exitCode = 2;
  },
);
