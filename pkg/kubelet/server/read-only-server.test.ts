import { freePort } from '../../base/testing/free-ports.ts';
import { listening } from '../../base/testing/listening.ts';
import { ReadOnlyServer } from './read-only-server.ts';

test('readOnlyPort serves only health, pods and usage, without authentication', async () => {
  const port = await freePort();
  const address = '127.0.0.1';
  let problem: string | undefined;
  const server = new ReadOnlyServer(
    { address, port },
    {
      pods: () => [{ metadata: { name: 'web' }, spec: { containers: [] } }] as never,
      metrics: {
        '': async () => Promise.resolve('up 1\n'),
        resource: async () => Promise.reject(new Error('no usage')),
      },
      negotiateMetrics: async (accept) =>
        accept === 'a/b' ? { contentType: accept, body: Buffer.from('other') } : undefined,
      checksMethods: true,
      summary: async () => Promise.resolve({ node: { nodeName: 'w1' } }),
      health: () => problem,
    },
  );
  const stop = new AbortController();
  const running = server.run(stop.signal);
  const request = async (page: string, init?: RequestInit): Promise<string> => {
    const response = await fetch(`http://${address}:${port}${page}`, init);
    return `${response.status} ${await response.text()}`;
  };
  try {
    await listening(port);
    expect(await request('/healthz')).toBe('200 ok');
    expect(await request('/pods')).toContain('"name":"web"');
    expect(await request('/stats/summary')).toBe('200 {"node":{"nodeName":"w1"}}');
    expect(await request('/metrics')).toBe('200 up 1\n');
    expect(await request('/metrics', { headers: { accept: 'a/b' } })).toBe('200 other');
    expect(await request('/pods', { method: 'DELETE' })).toMatch(/^405/);
    expect(await request('/metrics/resource')).toBe('500 no usage\n');
    for (const page of ['/configz', '/logs/', '/runningpods/', '/containerLogs/default/web/web', '/metrics/toString'])
      expect(await request(page)).toMatch(/^404/);
    expect(await request('/run/default/web/web?cmd=id', { method: 'POST' })).toMatch(/^404/);
    problem = 'the runtime does not answer';
    expect(await request('/healthz')).toBe(`500 ${problem}\n`);
  } finally {
    stop.abort(new Error('done'));
    await running;
  }
});
