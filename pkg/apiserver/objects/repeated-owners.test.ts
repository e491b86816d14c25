import type { Exchange } from '../responses/exchange.ts';
import { withoutRepeatedOwners } from './repeated-owners.ts';

const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'o', uid: 'u1' };

test('a repeated owner reference is removed with a warning', () => {
  const exchange = { warnings: [] as string[] } as unknown as Exchange;
  const other = { ...owner, controller: true };
  const object = { metadata: { name: 'a', ownerReferences: [owner, other, { ...owner }] } };
  expect(withoutRepeatedOwners(exchange, object, false)).toEqual({
    metadata: { name: 'a', ownerReferences: [owner, other] },
  });
  expect(exchange.warnings).toEqual([
    expect.stringMatching(/^\.metadata\.ownerReferences contains duplicate entries; .* observed: u1$/),
  ]);
  expect(withoutRepeatedOwners(exchange, { metadata: { ownerReferences: [owner, other] } }, true)).toEqual({
    metadata: { ownerReferences: [owner, other] },
  });
  expect(exchange.warnings).toHaveLength(1);
});
