import {
  conditions,
  controllerName,
  hostname,
  group,
  kind,
  list,
  localReference,
  name,
  object,
  oneOf,
  parentReference,
  preciseHostname,
  sectionName,
  subdomain,
  text,
  withRules,
} from './schema-parts.ts';

const section = (of: string): string => `(has(${of}.sectionName) ? ${of}.sectionName : '')`;
const sameTarget = 'p.group == q.group && p.kind == q.kind && p.name == q.name';

const targetRefs = withRules(
  list(object({ group, kind, name, sectionName }, ['group', 'kind', 'name']), 16, { minItems: 1 }),
  [
    `self.all(p, self.all(q, ${sameTarget} ? (${section('p')} == '') == (${section('q')} == '') : true))`,
    'several references to one target must all have a sectionName',
  ],
  [
    `self.all(p, self.exists_one(q, ${sameTarget} && ${section('p')} == ${section('q')}))`,
    'several references to one target must differ in sectionName',
  ],
);

const subjectAltName = withRules(
  object(
    {
      hostname,
      type: oneOf(['Hostname', 'URI']),
      uri: text(253, { minLength: 1, pattern: '^(([^:/?#]+):)(//([^/?#]*))([^?#]*)(\\?([^#]*))?(#(.*))?' }),
    },
    ['type'],
  ),
  ["has(self.hostname) == (self.type == 'Hostname')", 'hostname must be set if and only if type is Hostname'],
  ["has(self.uri) == (self.type == 'URI')", 'uri must be set if and only if type is URI'],
);

const validation = withRules(
  object(
    {
      caCertificateRefs: list(localReference, 8),
      hostname: preciseHostname,
      subjectAltNames: list(subjectAltName, 5),
      wellKnownCACertificates: text(253, {
        minLength: 1,
        pattern: `^(System|(${subdomain}/([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]))$`,
      }),
    },
    ['hostname'],
  ),
  [
    '(has(self.caCertificateRefs) && self.caCertificateRefs.size() > 0) != has(self.wellKnownCACertificates)',
    'either caCertificateRefs or wellKnownCACertificates is required',
  ],
);

export const backendTlsPolicySchema = {
  spec: object(
    {
      options: { type: 'object', additionalProperties: text(4096, { minLength: 0 }), maxProperties: 16 },
      targetRefs,
      validation,
    },
    ['targetRefs', 'validation'],
  ),
  status: object(
    {
      ancestors: list(
        object({ ancestorRef: parentReference, conditions: conditions({ minItems: 1 }), controllerName }, [
          'ancestorRef',
          'conditions',
          'controllerName',
        ]),
        16,
      ),
    },
    ['ancestors'],
  ),
};
