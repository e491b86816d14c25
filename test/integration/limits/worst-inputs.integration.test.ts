import { LimitedServer } from './limited-server.ts';
import { worstInputs } from './worst-inputs.ts';

/** Several times what the inputs of a kind take: it ends runaway work, and is no measure of speed. */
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
