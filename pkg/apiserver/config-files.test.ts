import { readAdmissionConfig } from './admission/admission-config.ts';
import { readAuthenticationFile } from './authentication/authentication-file.ts';
import { parsePolicies } from './authorization/abac.ts';
import { readAuthorizationFile } from './authorization/authorization-file.ts';
import { readDestination } from './outgoing/kubeconfig.ts';
import { readEncryptionConfig } from './storage/encryption/encryption-config.ts';

const head = (kind: string) => ({ apiVersion: 'apiserver.config.k8s.io/v1', kind });
const never = (): never => {
  throw new Error('nothing is compiled');
};
const fileOf = (content: object) => () => Promise.resolve(JSON.stringify(content));

const authentication = (more: object) => () =>
  readAuthenticationFile({ ...head('AuthenticationConfiguration'), ...more }, never);
const webhook = (given: object) => () =>
  readAuthorizationFile(
    { ...head('AuthorizationConfiguration'), authorizers: [{ type: 'Webhook', name: 'a', webhook: given }] },
    never,
  );
const encryption = (provider: object) => () =>
  readEncryptionConfig({
    ...head('EncryptionConfiguration'),
    resources: [{ resources: ['secrets'], providers: [provider] }],
  });
const admission = (plugins: unknown) => () =>
  readAdmissionConfig('a', { readText: fileOf({ ...head('AdmissionConfiguration'), plugins }), resolve: never });
const plugin = (name: string, configuration: unknown) => admission([{ name, configuration }]);

test.each<readonly [string, () => unknown]>([
  ['anonymous: must be an object, not a boolean', authentication({ anonymous: false })],
  ['anonymous.enabled: must be a boolean', authentication({ anonymous: { enabled: 'false' } })],
  [
    'jwt[0].claimMappings.groups: must be an object',
    authentication({ jwt: [{ claimMappings: { groups: 'groups' } }] }),
  ],
  [
    'requiredValue: must be a string',
    authentication({ jwt: [{ claimValidationRules: [{ claim: 'a', requiredValue: true }] }] }),
  ],
  [
    'claimValidationRules[0].value: unknown field',
    authentication({ jwt: [{ claimValidationRules: [{ value: 'a' }] }] }),
  ],
  ['webhook.matchConditions: must be a list', webhook({ matchConditions: { expression: 'true' } })],
  ['cacheAuthorizedRequests: must be a boolean', webhook({ cacheAuthorizedRequests: 'false' })],
  ['providers[0].identity: must be an object', encryption({ identity: 'yes' })],
  ['aesgcm.key: unknown field', encryption({ aesgcm: { key: [] } })],
  ['plugins: must be a list', admission({ name: 'PodSecurity' })],
  ['plugins[0].configuration: must be an object', plugin('PodSecurity', 'restricted')],
  ['defaults: must be an object', plugin('PodSecurity', { defaults: 'restricted' })],
  ['default: unknown field', plugin('PodSecurity', { default: { enforce: 'restricted' } })],
  ['limitedResources[0]: must be an object', plugin('ResourceQuota', { limitedResources: ['pods'] })],
  ['whitelist: must be a list', plugin('PodTolerationRestriction', { whitelist: { key: 'a' } })],
  ['limits[0].qps: must be an integer', plugin('EventRateLimit', { limits: [{ qps: '5' }] })],
  ['spec.readonly: must be a boolean', () => parsePolicies('a', '{"spec":{"user":"a","readonly":"true"}}')],
  ['namespace: must be a string', () => parsePolicies('a', '{"user":"a","namespace":["a"]}')],
  ['users: must be a list', () => readDestination('a', fileOf({ users: { name: 'a' } }))],
])('a configuration file of the wrong shape is rejected: %s', async (message, read) => {
  await expect(Promise.resolve().then(read)).rejects.toThrow(message);
});
