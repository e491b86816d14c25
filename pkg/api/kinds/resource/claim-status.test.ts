import { expect, test } from '@jest/globals';
import type { JsonObject } from '../../../base/json.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { resourceClaimStatusErrors, withoutReleasedDevices } from './claim-status.ts';
import { resourceClaimTemplate } from './dynamic-resources.ts';
import { requestPolicyErrors } from './request-policy.ts';

const texts = (errors: readonly { readonly field: string; readonly message: string }[]): readonly string[] =>
  errors.map(({ field, message }) => `${field}: ${message}`);
const claim = (status: JsonObject): JsonObject => ({
  metadata: { name: 'c' },
  spec: { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'x' } }] } },
  status,
});
const result = { request: 'gpu', driver: 'd.example.com', pool: 'p', device: 'one' };
const allocation = { devices: { results: [result] } };

test('a claim is reserved only while it is allocated, and the allocation is immutable', () => {
  const reservedFor = [{ resource: 'pods', name: 'a', uid: '1' }];
  expect(texts(resourceClaimStatusErrors(claim({ allocation, reservedFor }), claim({})))).toEqual([]);
  expect(texts(resourceClaimStatusErrors(claim({ reservedFor }), claim({})))).toEqual([
    'status.reservedFor: Forbidden: may not be specified when `allocated` is not set',
  ]);
  const other = { devices: { results: [{ ...result, device: 'two' }] } };
  expect(
    resourceClaimStatusErrors(claim({ allocation: other }), claim({ allocation })).map(({ field }) => field),
  ).toEqual(['status.allocation']);
});

test('drivers report only allocated devices, with addresses in canonical form', () => {
  const device = {
    driver: 'd.example.com',
    pool: 'p',
    device: 'one',
    networkData: { ips: ['10.0.0.1/24', '2001:DB8::1/64'] },
  };
  expect(texts(resourceClaimStatusErrors(claim({ allocation, devices: [device] }), claim({ allocation })))).toEqual([
    'status.devices[0].networkData.ips[1]: Invalid value: "2001:DB8::1/64": must be in canonical form ("2001:db8::1/64")',
  ]);
  expect(
    texts(
      resourceClaimStatusErrors(
        claim({ allocation, devices: [{ driver: 'd.example.com', pool: 'p', device: 'two' }] }),
        claim({ allocation }),
      ),
    ),
  ).toEqual([
    'status.devices[0]: Invalid value: {"Driver":"d.example.com","Pool":"p","Device":"two","ShareID":""}: must be an allocated device in the claim',
  ]);
});

test.each([
  ['ac051fac-2ead-46d9-b8b4-4e0fbeb7455d', undefined],
  ['x', 'error validating uid: invalid UUID length: 1'],
  ['zc051fac-2ead-46d9-b8b4-4e0fbeb7455d', 'error validating uid: invalid UUID format'],
  [
    'AC051fac-2ead-46d9-b8b4-4e0fbeb7455d',
    'uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters',
  ],
])('the id of a share: %s', (shareID, problem) => {
  const found = resourceClaimStatusErrors(
    claim({ allocation: { devices: { results: [{ ...result, shareID }] } } }),
    claim({}),
  );
  expect(texts(found)).toEqual(
    problem === undefined
      ? []
      : [`status.allocation.devices.results[0].shareID: Invalid value: "${shareID}": ${problem}`],
  );
});

test('the status of a device is removed with its allocation', () => {
  const [known, never] = [
    { driver: 'd.example.com', pool: 'p', device: 'one' },
    { driver: 'd.example.com', pool: 'p', device: 'two' },
  ];
  expect(
    withoutReleasedDevices(claim({ devices: [known] }), claim({ allocation, devices: [known] }))['status'],
  ).toEqual({});
  expect(withoutReleasedDevices(claim({ devices: [known, never] }), claim({ allocation }))['status']).toEqual({
    devices: [never],
  });
  expect(withoutReleasedDevices(claim({ allocation, devices: [known] }), claim({ allocation }))['status']).toEqual({
    allocation,
    devices: [known],
  });
});

test('the shares of a device do not exceed its capacity', () => {
  expect(
    texts(
      requestPolicyErrors(
        { default: '1Gi', validRange: { min: '1Gi', step: '1Gi', max: '8Gi' } },
        '8Gi',
        'f',
        defaultFeatures,
      ),
    ),
  ).toEqual([]);
  expect(
    texts(
      requestPolicyErrors({ default: '1Gi', validRange: { min: '1Gi', max: '16Gi' } }, '8Gi', 'f', defaultFeatures),
    ),
  ).toEqual(['f.validRange.max: Invalid value: "16Gi": max is larger than capacity value: 8Gi']);
  expect(texts(requestPolicyErrors({ default: '3', validValues: ['1', '2'] }, '8', 'f', defaultFeatures))).toEqual([
    'f.validValues: Invalid value: "3": default value is not valid according to the requestPolicy',
  ]);
});

test('the template of a claim is immutable, and still validated on update', () => {
  const template = (count: number): JsonObject => ({
    metadata: { name: 't' },
    spec: {
      metadata: { labels: { a: 'b' } },
      spec: {
        devices: {
          requests: [{ name: 'gpu', exactly: { deviceClassName: 'x', allocationMode: 'ExactCount', count } }],
        },
      },
    },
  });
  const found = texts(resourceClaimTemplate(defaultFeatures).validateUpdate?.(template(0), template(1)) ?? []);
  expect(found).toHaveLength(2);
  expect(found[1]).toMatch(/^spec: Invalid value: \{"labels":\{"a":"b"\},"Spec":\{"Devices":.*: field is immutable$/);
});
