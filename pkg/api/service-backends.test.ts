import { isHeadless, isReadyEndpoint, trafficEndpoints } from './service-backends.ts';

test('a Service is headless when its only address is None', () => {
  expect(
    [{ clusterIP: 'None' }, { clusterIP: 'None', clusterIPs: ['None'] }, { clusterIPs: ['None'] }].map(isHeadless),
  ).toEqual([true, true, true]);
  expect(
    [{}, { clusterIP: '' }, { clusterIP: '10.96.0.1' }, { clusterIP: '10.96.0.1', clusterIPs: ['10.96.0.1'] }].map(
      isHeadless,
    ),
  ).toEqual([false, false, false, false]);
});

describe('endpoints that get traffic', () => {
  const unknown = { ip: 'unknown', conditions: undefined };
  const ready = { ip: 'ready', conditions: { ready: true, serving: true, terminating: false } };
  const starting = { ip: 'starting', conditions: { ready: false, serving: false, terminating: false } };
  const ending = { ip: 'ending', conditions: { ready: false, serving: true, terminating: true } };
  const ended = { ip: 'ended', conditions: { ready: false, serving: false, terminating: true } };

  test.each([
    ['ready ones, and those that do not say', [unknown, ready, starting, ending, ended], [unknown, ready]],
    ['without them those that serve while they terminate', [starting, ending, ended], [ending]],
    ['nobody else', [starting, ended], []],
  ])('%s', (_, endpoints, expected) => {
    expect(trafficEndpoints(endpoints)).toEqual(expected);
  });

  test('a narrowed set of ready endpoints is used, and an empty one does not fall back to other ready endpoints', () => {
    expect(trafficEndpoints([unknown, ready, ending], [ready])).toEqual([ready]);
    expect(trafficEndpoints([ready, ending], [])).toEqual([ending]);
  });

  test('null conditions, as Go writes them, count as absent', () => {
    expect(isReadyEndpoint(null as unknown as undefined)).toBe(true);
  });
});
