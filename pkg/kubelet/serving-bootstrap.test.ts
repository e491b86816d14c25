// Connects to a whole kubelet that has `serverTLSBootstrap`.
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:tls';
import { errorMessage } from '../base/errors.ts';
import { freePort } from '../base/testing/free-ports.ts';
import { listening } from '../base/testing/listening.ts';
import { until } from '../base/testing/until.ts';
import { VirtualClock } from '../base/clock.ts';
import { createSelfSigned } from '../base/pki/certificates.ts';
import { kubeletServices } from './kubelet-services.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

/** Returns the common name of the server's certificate, or the error. */
async function handshake(port: number): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
  try {
    await once(socket, 'secureConnect');
    return String(socket.getPeerCertificate().subject.CN);
  } catch (err) {
    return errorMessage(err);
  } finally {
    socket.destroy();
  }
}

test('handshakes fail until the cluster has signed a certificate, and again after that has expired', async () => {
  const rig = new KubeletRig();
  const port = await freePort();
  rig.settings = { port, healthzPort: 0, address: '127.0.0.1', serverTLSBootstrap: true };
  await rig.start();
  const clock = new VirtualClock(Date.now());
  const certDir = `${rig.directory}/var/pki`;
  const stop = new AbortController();
  const services = await kubeletServices(rig.kubelet, { ...rig.kubelet.deps, clock, certDir });
  const running = Promise.all(services.map((service) => service.run(stop.signal)));
  const advanceUntil = (text: string, stepMs: number): Promise<unknown> =>
    until(text, async () => {
      clock.advance(stepMs);
      return (await handshake(port)).includes(text);
    });
  try {
    await listening(port);
    expect(await handshake(port)).toContain('tlsv1 alert internal error');

    const { cert, key } = await createSelfSigned('approved', clock.nowMs());
    mkdirSync(certDir, { recursive: true });
    writeFileSync(`${certDir}/kubelet-server-current.pem`, cert + key);
    await advanceUntil('approved', 1000);
    await advanceUntil('tlsv1 alert internal error', 20 * 365 * 86_400_000);
  } finally {
    stop.abort();
    await running;
    await rig.end();
  }
});
