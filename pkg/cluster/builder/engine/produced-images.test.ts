import { ProducedImages, type NamingAction } from './produced-images.ts';

const digest = `sha256:${'a'.repeat(64)}`;
const name = 'docker.io/library/app:1';
const pullMessages = [{ status: `Digest: ${digest}` }, { status: 'Status: Image is up to date for app:1' }];

test.each<[NamingAction, string, readonly object[], readonly object[]]>([
  ['build', 't=app:1', [{ aux: { ID: digest } }], [{ name, digest, origin: 'local' }]],
  ['build', 't=app:1', [{ aux: { ID: digest } }, { errorDetail: {}, error: 'the second stage failed' }], []],
  ['build', 't=app:1&version=2&outputs=[{"Type":"local"}]', [], []],
  ['build', 'version=2&outputs=[{"Type":"moby","Attrs":{"name":"app:1"}}]', [], [{ name, origin: 'local' }]],
  ['build', '', [{ stream: 'Loaded image: app:1\n' }], []],
  ['build', '', pullMessages, [{ name, digest, origin: 'base' }]],
  ['pull', 'fromImage=app', pullMessages, [{ name, digest, origin: 'pulled' }]],
  ['load', '', [{ stream: 'Loaded image: app:1\n' }], [{ name, origin: 'local' }]],
  ['load', '', [{ stream: `Loaded image ID: ${digest}\n` }], []],
  ['tag', 'repo=app:0&tag=1', [], [{ name, origin: 'local' }]],
  ['import', 'repo=app:1', [{ status: digest }], [{ name, digest, origin: 'local' }]],
])('%s with "%s" and the messages %j', (action, query, messages, images) => {
  const produced = new ProducedImages(action, new URLSearchParams(query));
  for (const character of messages.map((message) => `${JSON.stringify(message)}\r\n`).join('')) {
    produced.read(character);
  }
  expect(produced.finish()).toEqual(images);
});
