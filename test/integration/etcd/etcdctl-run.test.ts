import { withoutPorts } from './etcdctl-run.ts';

test('withoutPorts replaces the port of an address, and no other number with the same digits', () => {
  const text = '{"Endpoint":"127.0.0.1:25351","peer":"http://localhost:25352","hash":2535246743,"size":25351}';
  expect(withoutPorts(text, { clientPort: 25351, peerPort: 25352 })).toBe(
    '{"Endpoint":"127.0.0.1:CLIENT","peer":"http://localhost:PEER","hash":2535246743,"size":25351}',
  );
});
