import { errorMessage } from '../../../pkg/base/errors.ts';
import { LimitedServer } from './limited-server.ts';
import { worstInputs } from './worst-inputs.ts';

/**
 * Prints the longest stall of the event loop and the total CPU time for each of the worst inputs. ONLY is a regular
 * expression for `kind: name`. With ETCD=1 the server stores objects in etcd, which rejects those above 1.5 MiB.
 */

const only = new RegExp(process.env['ONLY'] ?? '');
const cpuSeconds = 40;
const startServer = (): Promise<LimitedServer> =>
  process.env['ETCD'] === '1' ? LimitedServer.withEtcd(cpuSeconds) : LimitedServer.inMemory(cpuSeconds);
const column = (ms: number): string => `${ms.toFixed(0).padStart(7)} ms`;

async function main(): Promise<void> {
  process.stdout.write(`${'input'.padEnd(66)}     stall     total  answers\n`);
  const chosen = worstInputs.filter(({ kind, name }) => only.test(`${kind}: ${name}`));
  for (const kind of new Set(chosen.map((input) => input.kind))) {
    let server = await startServer();
    for (const { name, requests } of chosen.filter((input) => input.kind === kind)) {
      const title = `${kind}: ${name}`.padEnd(66);
      const answers: string[] = [];
      try {
        await server.usage();
        for (const [request, wanted] of requests()) {
          const { status, text } = await server.send(request);
          answers.push(status === wanted ? String(status) : `${status} (not ${wanted}: ${text.slice(70, 250)})`);
        }
        const { stallMs, totalMs } = await server.usage();
        process.stdout.write(`${title}${column(stallMs)}${column(totalMs)}  ${answers.join(' ')}\n`);
      } catch (err) {
        process.stdout.write(`${title}${answers.join(' ')} ${errorMessage(err).slice(0, 200)}\n`);
        process.exitCode = 1;
        await server.stop();
        server = await startServer();
      }
    }
    await server.stop();
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exitCode = 1;
});
