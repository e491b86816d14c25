import { ignoredArgs } from './check-components.ts';

test('a flag without an effect gets a warning that names its component', () => {
  const args = [
    { component: 'kube-apiserver', name: 'event-ttl', value: '10m' },
    { component: 'kube-apiserver', name: 'livez-grace-period', value: '5s' },
  ] as const;
  expect(ignoredArgs(args, '1.38')).toEqual([
    expect.stringMatching(/^kube-apiserver: --livez-grace-period is ignored/),
  ]);
});
