import { currentClients } from './current-clients.ts';
import { run, startServer } from './server.ts';

const clients = currentClients('client-go');
const steps = [
  'typed clients',
  'apply configurations',
  'informer',
  'pager',
  'leader election',
  'every resource',
  'OpenAPI',
];

if (clients.length === 0) test.skip('client-go (Go is not installed)', () => undefined);

for (const { version, program } of clients) {
  test(`client-go works with its own version, ${version}`, async () => {
    const server = await startServer(version);
    try {
      const { stderr, ...rest } = await run(program, [server.kubeconfig]);
      // Leader election logs its progress. Any other line reports a problem, such as a failed watch.
      const outcome = { ...rest, stderr: stderr.replaceAll(/^.* leaderelection\.go:.*\n/gm, '') };
      expect(outcome).toEqual({ code: 0, stdout: steps.map((step) => `${step}: ok\n`).join(''), stderr: '' });
    } finally {
      await server.stop();
    }
  });
}
