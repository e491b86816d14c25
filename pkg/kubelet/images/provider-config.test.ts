import { writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { type CredentialProvider, readProviderConfig } from './provider-config.ts';

const provider = {
  name: 'login',
  apiVersion: 'credentialprovider.kubelet.k8s.io/v1',
  matchImages: ['*.test'],
  defaultCacheDuration: '0s',
};
const configText = (...providers: unknown[]): string =>
  JSON.stringify({ kind: 'CredentialProviderConfig', apiVersion: 'kubelet.config.k8s.io/v1', providers });

function readDirectoryWith(...texts: string[]): readonly CredentialProvider[] {
  const directory = temporaryDirectory('providers-');
  writeFileSync(`${directory}/login`, '', { mode: 0o755 });
  for (const [index, text] of texts.entries()) writeFileSync(`${directory}/${index}.yaml`, text);
  return readProviderConfig(directory, directory);
}

test('reads only the configuration files of a directory', () => {
  expect(readDirectoryWith(configText(provider))).toMatchObject([{ name: 'login', defaultCacheMs: 0 }]);
});

test.each([
  ['no configuration files found', []],
  ['0.yaml: yaml:', ['[']],
  ['expected kind', ['kind: CredentialProviderConfig']],
  ['at least one is required', [configText()]],
  ['must be objects', [configText('login')]],
  ['duplicate provider name "login"', [configText(provider), configText(provider)]],
  ['must be a binary name', [configText({ ...provider, name: '..' })]],
  ['providers.apiVersion of login', [configText({ ...provider, apiVersion: 'v1' })]],
  ['greater than or equal to 0', [configText({ ...provider, defaultCacheDuration: '-1s' })]],
])('reports: %s', (message, texts) => {
  expect(() => readDirectoryWith(...texts)).toThrow(message);
});
