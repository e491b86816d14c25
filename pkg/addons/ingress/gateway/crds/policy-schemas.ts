import {
  conditions,
  controllerName,
  distinctSections,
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
  unionMember,
  withRules,
} from './schema-parts.ts';

const targetRefs = distinctSections(
  list(object({ group, kind, name, sectionName }, ['group', 'kind', 'name']), 16, { minItems: 1 }),
  'target',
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
  ...['Hostname', 'URI'].flatMap((type) =>
    unionMember(
      type.toLowerCase(),
      type,
      `SubjectAltName element must contain ${type}, if Type is set to ${type}`,
      `SubjectAltName element must not contain ${type}, if Type is not set to ${type}`,
    ),
  ),
);

const hasCas = '(has(self.caCertificateRefs) && self.caCertificateRefs.size() > 0)';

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
    `!${hasCas} || !has(self.wellKnownCACertificates)`,
    'must not contain both CACertificateRefs and WellKnownCACertificates',
  ],
  [
    `${hasCas} || has(self.wellKnownCACertificates)`,
    'must specify either CACertificateRefs or WellKnownCACertificates',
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
