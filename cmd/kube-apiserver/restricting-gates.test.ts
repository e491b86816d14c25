import { readFileSync } from 'node:fs';
import path from 'node:path';
import { readFeatures } from '../../pkg/api/features/read-features.ts';

/** Gates that restrict clients or pods, each with the test that fails if the restriction is not enforced. */
const enforced: readonly (readonly [string, string, string])[] = [
  [
    'AnonymousAuthConfigurableEndpoints',
    'pkg/apiserver/authentication/remote-identity.test.ts',
    'issuers, mappings and anonymous paths come from the file',
  ],
  [
    'AuthorizeNodeWithSelectors',
    'pkg/apiserver/authorization/authorization.test.ts',
    'can only list/watch pods with spec.nodeName field selector',
  ],
  [
    'AuthorizePodWebsocketUpgradeCreatePermission',
    'pkg/apiserver/permissions.test.ts',
    'need the verb create, even for a WebSocket GET',
  ],
  [
    'ConstrainedImpersonation',
    'pkg/apiserver/authorization/impersonation.test.ts',
    'a constrained permission covers one kind of user and one action',
  ],
  [
    'DRAAdminAccess',
    'pkg/apiserver/objects/device-claim-hooks.test.ts',
    'admin access to devices needs a label on the namespace',
  ],
  [
    'DRAResourceClaimGranularStatusAuthorization',
    'pkg/apiserver/admission/claim-status-authorization.test.ts',
    'allocating devices requires permission to bind claims',
  ],
  [
    'KubeletEnsureSecretPulledImages',
    'pkg/kubelet/images/image-puller.test.ts',
    'is pulled again for a pod with other credentials, and denied without any',
  ],
  [
    'NodeDeclaredFeatures',
    'pkg/apiserver/admission/more-plugins.test.ts',
    'a node must declare the features that an update needs',
  ],
  [
    'PreventStaticPodAPIReferences',
    'pkg/kubelet/sources/static-pods.test.ts',
    'rejects a static pod that references API objects',
  ],
  [
    'ServiceAccountNodeAudienceRestriction',
    'pkg/apiserver/admission/admission.test.ts',
    'gets tokens for the audiences in the volumes of its pods',
  ],
  [
    'ServiceAccountTokenNodeBindingValidation',
    'pkg/apiserver/authentication/authentication.test.ts',
    'bound to a pod become invalid with the pod',
  ],
  [
    'TokenRequestServiceAccountUIDValidation',
    'pkg/apiserver/authentication/authentication.test.ts',
    'the UID in the token request (gone) does not match',
  ],
];

/** Enabled in upstream, and without effect here. */
const unenforced: Readonly<Record<string, string>> = {
  UnauthenticatedHTTP2DOSMitigation:
    'connections on which somebody asks without credentials stay open; streams and bodies are limited for everybody',
};

test.each(enforced)('%s is on, and enforced', (gate, file, behavior) => {
  expect(readFeatures(new Map([[gate, 'true']]), '1.36').warnings).toEqual([]);
  expect(readFileSync(path.join(__dirname, '../..', file), 'utf8')).toContain(behavior);
});

test.each(Object.keys(unenforced))('%s is an upstream gate', (gate) => {
  expect(readFeatures(new Map([[gate, 'true']]), '1.36').warnings).toEqual([]);
});
