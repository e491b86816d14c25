import { TestServer } from './test-servers.ts';

let server: TestServer;
beforeAll(async () => {
  server = await TestServer.start('ours', []);
});
afterAll(() => server.destroy());

async function post(route: string, body: object): Promise<Readonly<Record<string, string>>> {
  const response = await fetch(`http://127.0.0.1:${server.clientPort}/v3/${route}`, {
    method: 'POST',
    body: JSON.stringify(body),
  });
  return (await response.json()) as Readonly<Record<string, string>>;
}
const grant = async (seconds: number): Promise<string> => (await post('lease/grant', { TTL: seconds }))['ID'] ?? '';

test.each(['lock/lock', 'election/campaign'])('%s: a waiter whose lease expires loses its place', async (route) => {
  const name = Buffer.from(route).toString('base64');
  const [first, second] = [await grant(600), await grant(1)];
  await post(route, { name, lease: first });
  const waiting = post(route, { name, lease: second });
  while ((await post('lease/timetolive', { ID: second }))['TTL'] !== '-1');
  await post('lease/revoke', { ID: first });
  expect(await waiting).toMatchObject({ message: expect.stringContaining('session is expired') });
});
