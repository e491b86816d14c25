import { processIdentity, withCa } from './identity.ts';

test('accepts the former name of the CA', async () => {
  const { ca, ...rest } = await processIdentity();
  expect(withCa({ ...rest, authority: ca })).toMatchObject({ ca, serving: rest.serving });
});
