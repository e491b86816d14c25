import {
  conditions,
  controllerName,
  domainPath,
  gatewayFields,
  group,
  hostname,
  hostPattern,
  kind,
  list,
  listBy,
  localReference,
  name,
  namespace,
  object,
  oneOf,
  ownGroup,
  pending,
  port,
  sectionName,
  subdomain,
  text,
  withRules,
  type Rule,
  type Schema,
} from './schema-parts.ts';

export const gatewayClassSchema = {
  spec: object(
    {
      controllerName: withRules(controllerName, ['self == oldSelf', 'field is immutable']),
      description: text(64),
      parametersRef: object({ group, kind, name, namespace }, ['group', 'kind', 'name']),
    },
    ['controllerName'],
  ),
  status: {
    ...object({
      conditions: conditions({ default: pending('Accepted') }),
      supportedFeatures: listBy('name', object({ name: { type: 'string' } }, ['name']), 64),
    }),
    default: { conditions: pending('Accepted') },
  },
};

/** An address of type IPAddress must be a valid IP address. */
function address(value: Schema, required: readonly string[]): Schema {
  const must = required.length === 0 ? 'be empty or contain only' : 'only contain';
  const type = text(253, {
    minLength: 1,
    default: 'IPAddress',
    pattern: `^Hostname|IPAddress|NamedAddress|${domainPath}`,
  });
  return withRules(
    {
      ...object({ type, value }, required),
      oneOf: [
        {
          properties: {
            type: { enum: ['IPAddress'] },
            value: { anyOf: [{ format: 'ipv4' }, { format: 'ipv6' }] },
          },
        },
        { properties: { type: { not: { enum: ['IPAddress'] } } } },
      ],
    },
    [
      `self.type != 'Hostname' || !has(self.value) || self.value.matches(r"""${hostPattern}""")`,
      `Hostname value must ${must} valid characters (matching ${hostPattern})`,
    ],
  );
}

const uniqueAddresses = (type: string): Rule => [
  `self.all(a, a.type != '${type}' || !has(a.value) || self.exists_one(b, b.type == a.type && has(b.value) && b.value == a.value))`,
  `${type} values must be unique`,
];
const addresses = withRules(list(address(text(253), []), 16), ...['IPAddress', 'Hostname'].map(uniqueAddresses));

/** Labels or annotations for the resources created for the Gateway. */
function keyed(noun: string, values: Schema, maxProperties: number): Schema {
  return withRules(
    { type: 'object', additionalProperties: values, maxProperties },
    [
      `self.all(key, key.matches(r"""^(${subdomain}/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$"""))`,
      `${noun} keys must be in the form of an optional DNS subdomain prefix followed by a required name segment of up to 63 characters.`,
    ],
    [
      "self.all(key, key.split('/')[0].size() < 253)",
      `If specified, the ${noun.toLowerCase()} key's prefix must be a DNS subdomain not longer than 253 characters in total.`,
    ],
  );
}

const labelSelector = {
  ...object({
    matchExpressions: {
      type: 'array',
      'x-kubernetes-list-type': 'atomic',
      items: object(
        {
          key: { type: 'string' },
          operator: { type: 'string' },
          values: { type: 'array', items: { type: 'string' }, 'x-kubernetes-list-type': 'atomic' },
        },
        ['key', 'operator'],
      ),
    },
    matchLabels: { type: 'object', additionalProperties: { type: 'string' } },
  }),
  'x-kubernetes-map-type': 'atomic',
};

const routeKinds = list(object({ group: ownGroup, kind }, ['kind']), 8);
const sameNamespace = { from: 'Same' };

const allowedRoutes = {
  ...object({
    kinds: routeKinds,
    namespaces: {
      ...object({ from: oneOf(['All', 'Selector', 'Same'], { default: 'Same' }), selector: labelSelector }),
      default: sameNamespace,
    },
  }),
  default: { namespaces: sameNamespace },
};

const secretReference = object(
  { group: { ...group, default: '' }, kind: { ...kind, default: 'Secret' }, name, namespace },
  ['name'],
);

const tls = withRules(
  object({
    certificateRefs: list(secretReference, 64),
    mode: oneOf(['Terminate', 'Passthrough'], { default: 'Terminate' }),
    options: { type: 'object', additionalProperties: text(4096, { minLength: 0 }), maxProperties: 16 },
  }),
  [
    "self.mode != 'Terminate' || (has(self.certificateRefs) && self.certificateRefs.size() > 0) || (has(self.options) && self.options.size() > 0)",
    'certificateRefs or options must be specified when mode is Terminate',
  ],
);

const listener = object(
  {
    allowedRoutes,
    hostname,
    name: sectionName,
    port,
    protocol: text(255, {
      minLength: 1,
      pattern: `^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?$|${subdomain}\\/[A-Za-z0-9]+$`,
    }),
    tls,
  },
  ['name', 'port', 'protocol'],
);

const listeners = withRules(
  listBy('name', listener, 64, { minItems: 1 }),
  [
    "self.all(l, !(l.protocol in ['HTTP', 'TCP', 'UDP']) || !has(l.tls))",
    "tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']",
  ],
  [
    "self.all(l, l.protocol != 'HTTPS' || !has(l.tls) || l.tls.mode == 'Terminate')",
    'tls mode must be Terminate for protocol HTTPS',
  ],
  ["self.all(l, l.protocol != 'TLS' || has(l.tls))", 'tls mode must be set for protocol TLS'],
  [
    "self.all(l, !(l.protocol in ['TCP', 'UDP']) || !has(l.hostname))",
    "hostname must not be specified for protocols ['TCP', 'UDP']",
  ],
  ['self.all(l, self.exists_one(m, l.name == m.name))', 'Listener name must be unique within the Gateway'],
  [
    "self.all(l, self.exists_one(m, l.port == m.port && l.protocol == m.protocol && (has(l.hostname) ? l.hostname : '') == (has(m.hostname) ? m.hostname : '')))",
    'Combination of port, protocol and hostname must be unique for each listener',
  ],
);

const listenerStatus = object(
  {
    attachedRoutes: { type: 'integer', format: 'int32' },
    conditions: conditions(),
    name: sectionName,
    supportedKinds: routeKinds,
  },
  ['attachedRoutes', 'conditions', 'name'],
);

const frontendTls = object({
  validation: object(
    {
      caCertificateRefs: list(object({ group, kind, name, namespace }, ['group', 'kind', 'name']), 16, { minItems: 1 }),
      mode: oneOf(['AllowValidOnly', 'AllowInsecureFallback'], { default: 'AllowValidOnly' }),
    },
    ['caCertificateRefs'],
  ),
});

const perPort = withRules(listBy('port', object({ port, tls: frontendTls }, ['port', 'tls']), 64), [
  'self.all(a, self.exists_one(b, a.port == b.port))',
  'Port for TLS configuration must be unique within the Gateway',
]);

const gatewayTls = object({
  backend: object({ clientCertificateRef: secretReference }),
  frontend: object({ default: frontendTls, perPort }, ['default']),
});

function statusWithListeners(fields: Readonly<Record<string, Schema>> = {}): Schema {
  const initial = pending('Accepted', 'Programmed');
  return {
    ...object({
      ...fields,
      conditions: conditions({ default: initial }),
      listeners: listBy('name', listenerStatus, 64),
    }),
    default: { conditions: initial },
  };
}

const allowedListeners = object({
  namespaces: {
    ...object({ from: oneOf(['All', 'Selector', 'Same', 'None'], { default: 'None' }), selector: labelSelector }),
    default: { from: 'None' },
  },
});

export const gatewaySchema = {
  spec: object(
    {
      addresses,
      allowedListeners,
      gatewayClassName: name,
      infrastructure: object({
        annotations: keyed('Annotation', text(4096, { minLength: 0 }), 16),
        labels: keyed('Label', text(63, { minLength: 0, pattern: '^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$' }), 8),
        parametersRef: localReference,
      }),
      listeners,
      tls: gatewayTls,
    },
    ['gatewayClassName', 'listeners'],
  ),
  status: statusWithListeners({
    addresses: list(address(text(253, { minLength: 1 }), ['value']), 16),
    attachedListenerSets: { type: 'integer', format: 'int32' },
  }),
};

export const listenerSetSchema = {
  spec: object({ listeners, parentRef: object(gatewayFields, ['name']) }, ['listeners', 'parentRef']),
  status: statusWithListeners(),
};

const grantFrom = object({ group, kind, namespace }, ['group', 'kind', 'namespace']);
const grantTo = object({ group, kind, name }, ['group', 'kind']);

export const referenceGrantSchema = {
  spec: object({ from: list(grantFrom, 16, { minItems: 1 }), to: list(grantTo, 16, { minItems: 1 }) }, ['from', 'to']),
};
