import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { must } from '../../base/assert.ts';
import { ResourceTable } from './served-resource.ts';

const table = new ResourceTable(
  () => undefined,
  featuresOfVersion('1.36'),
  () => true,
);

test.each([
  ['', 'v1', 'endpoints', 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice', ''],
  ['', 'v1', 'componentstatuses', 'v1 ComponentStatus is deprecated in v1.19+', ''],
  [
    'resource.k8s.io',
    'v1beta1',
    'resourceclaims',
    'resource.k8s.io/v1beta1 ResourceClaim is deprecated in v1.35+, unavailable in v1.38+',
    '1.38',
  ],
  [
    'storage.k8s.io',
    'v1beta1',
    'volumeattributesclasses',
    'storage.k8s.io/v1beta1 VolumeAttributesClass is deprecated in v1.34+, unavailable in v1.37+; use storage.k8s.io/v1 VolumeAttributesClass',
    '1.37',
  ],
])('%s/%s %s is deprecated', (group, version, resource, warning, removedRelease) => {
  const served = must(table.find(group, version, resource), 'it is served');
  expect(served.deprecation).toEqual({ warning, removedRelease });
});

test('a present version is not deprecated', () => {
  expect(must(table.find('resource.k8s.io', 'v1', 'resourceclaims'), 'it is served').deprecation).toBeUndefined();
});
