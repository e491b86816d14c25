import { vagrantFailure, vagrantStates } from './vagrant-driver.ts';

test('VMs that were never created are not listed', () => {
  const text = `1766,m-k8s,metadata,provider,libvirt
1766,m-k8s,state,running
1766,m-k8s,state-human-short,running
1766,w1-k8s,state,shutoff
1766,w2-k8s,state,not_created
`;
  expect(vagrantStates(text)).toEqual([
    { name: 'm-k8s', state: 'running' },
    { name: 'w1-k8s', state: 'shutoff' },
  ]);
});

test('an error from the Vagrantfile is split into its cause and its fix', () => {
  const err = vagrantFailure(['up'], '==> m-k8s: ...\n', 'failed: too little memory\nfix:    WORKERS=1 vagrant up\n');
  expect([err.message, err.fix]).toEqual(['too little memory', 'WORKERS=1 vagrant up']);
});

test('any other failure reports the last lines of output', () => {
  expect(vagrantFailure(['up'], 'booting\n', 'The box could not be found.\n').message).toBe(
    'vagrant up failed: booting\nThe box could not be found.',
  );
});
