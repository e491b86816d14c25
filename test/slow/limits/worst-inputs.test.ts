import { LimitedServer } from '../../robustness/limits/limited-server.ts';
import { worstInputs } from '../../robustness/limits/worst-inputs.ts';

/** Several times the expected CPU time. It only stops runaway work and does not measure speed. */
const cpuSeconds = 90;

describe.each([...new Set(worstInputs.map(({ kind }) => kind))])('%s', (kind) => {
  let server: LimitedServer;
  beforeAll(async () => {
    server = await LimitedServer.inMemory(cpuSeconds);
  }, 300_000);
  afterAll(() => server.stop());

  test.each(worstInputs.filter((input) => input.kind === kind))(
    '$name',
    async ({ requests }) => {
      for (const [request, status] of requests())
        expect(await server.send(request)).toEqual({ status, text: expect.any(String) as unknown });
    },
    300_000,
  );
});
