import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { readServerFacts } from './server-facts.ts';

/**
 * Writes the facts of upstream's kube-apiserver to FILE:
 *
 *   KUBE_APISERVER_BIN=... node test/upstream/versions/record.ts FILE
 */
async function main(file: string, apiserverProgram: string): Promise<void> {
  const [dir, clock] = [mkdtempSync(path.join(tmpdir(), 'facts-')), new SystemClock()];
  const [api = 0, etcdClient = 0, etcdPeer = 0] = await freePorts(3);
  const credentials = await writeCredentials(dir, `https://127.0.0.1:${api}`, clock.nowMs());
  const tokens = path.join(dir, 'recorder.csv');
  writeFileSync(tokens, 'recorder,recorder,1,system:masters\n');
  const plane = new ControlPlane({
    dir,
    credentials,
    clock,
    ports: { api, etcdClient, etcdPeer, controllerManager: 0, scheduler: 0 },
    bundle: path.resolve('dist/coxswain.cjs'),
    etcdProgram: process.env['ETCD_BIN'],
    apiserverProgram,
    apiserverFlags: [`--token-auth-file=${tokens}`],
    apiOnly: true,
  });
  const options = {
    ca: readFileSync(credentials.caFile),
    servername: 'kubernetes',
    headers: { authorization: 'Bearer recorder' },
  };
  await plane.start();
  try {
    const facts = await readServerFacts(
      (url) =>
        new Promise((resolve, reject) => {
          get(`https://127.0.0.1:${api}${url}`, options, (response) => resolve(text(response))).on('error', reject);
        }),
    );
    writeFileSync(file, gzipSync(JSON.stringify(facts)));
  } finally {
    await plane.stop();
    rmSync(dir, { recursive: true });
  }
}

const [file, program] = [process.argv[2], process.env['KUBE_APISERVER_BIN']];
if (file === undefined || program === undefined) throw new Error('usage: KUBE_APISERVER_BIN=... record.ts FILE');
main(file, program).catch((err: unknown) => {
  process.stderr.write(`${String(err)}\n`);
  process.exitCode = 1;
});
