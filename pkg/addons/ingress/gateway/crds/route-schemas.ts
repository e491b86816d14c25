import {
  group,
  headerName,
  hostname,
  integer,
  kind,
  list,
  listBy,
  localReference,
  name,
  namespace,
  object,
  oneOf,
  parentRefs,
  port,
  preciseHostname,
  routeStatus,
  sectionName,
  text,
  withRules,
  type Schema,
} from './schema-parts.ts';

const headerValue = object({ name: headerName, value: text(4096, { minLength: 1 }) }, ['name', 'value']);
const headerChange = object({
  add: listBy('name', headerValue, 16),
  remove: list({ type: 'string' }, 16, { 'x-kubernetes-list-type': 'set' }),
  set: listBy('name', headerValue, 16),
});

const backend = {
  group: { ...group, default: '' },
  kind: { ...kind, default: 'Service' },
  name,
  namespace,
  port,
};
const needsPort = [
  "self.group != '' || self.kind != 'Service' || has(self.port)",
  'a reference to a Service requires a port',
] as const;

const pathChange = withRules(
  object(
    {
      replaceFullPath: text(1024),
      replacePrefixMatch: text(1024),
      type: oneOf(['ReplaceFullPath', 'ReplacePrefixMatch']),
    },
    ['type'],
  ),
  [
    "has(self.replaceFullPath) == (self.type == 'ReplaceFullPath')",
    'replaceFullPath must be set if and only if type is ReplaceFullPath',
  ],
  [
    "has(self.replacePrefixMatch) == (self.type == 'ReplacePrefixMatch')",
    'replacePrefixMatch must be set if and only if type is ReplacePrefixMatch',
  ],
);

const mirror = withRules(
  object(
    {
      backendRef: withRules(object(backend, ['name']), needsPort),
      fraction: withRules(
        object({ denominator: integer(1, undefined, { default: 100 }), numerator: integer(0) }, ['numerator']),
        ['self.numerator <= self.denominator', 'a fraction must be at most 1'],
      ),
      percent: integer(0, 100),
    },
    ['backendRef'],
  ),
  ['!has(self.percent) || !has(self.fraction)', 'percent and fraction are mutually exclusive'],
);

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH'];

const setOf = (items: Schema, maxItems: number): Schema => list(items, maxItems, { 'x-kubernetes-list-type': 'set' });
const allOr = (items: Schema, maxItems: number): Schema =>
  withRules(setOf(items, maxItems), ["self.size() <= 1 || !('*' in self)", '* must be the only entry']);
const origin = '(^\\*$)|(^(http(s)?):\\/\\/(((\\*\\.)?([a-zA-Z0-9\\-]+\\.)*[a-zA-Z0-9-]+|\\*)(:([0-9]{1,5}))?)$)';

const cors = object({
  allowCredentials: { type: 'boolean' },
  allowHeaders: allOr(headerName, 64),
  allowMethods: allOr(oneOf([...methods, '*']), 9),
  allowOrigins: allOr(text(253, { minLength: 1, pattern: origin }), 64),
  exposeHeaders: setOf(headerName, 64),
  maxAge: integer(1, undefined, { default: 5 }),
});

const httpFilters: Readonly<Record<string, readonly [field: string, schema: Schema]>> = {
  RequestHeaderModifier: ['requestHeaderModifier', headerChange],
  ResponseHeaderModifier: ['responseHeaderModifier', headerChange],
  RequestMirror: ['requestMirror', mirror],
  RequestRedirect: [
    'requestRedirect',
    object({
      hostname: preciseHostname,
      path: pathChange,
      port,
      scheme: oneOf(['http', 'https']),
      statusCode: { type: 'integer', enum: [301, 302, 303, 307, 308], default: 302 },
    }),
  ],
  URLRewrite: ['urlRewrite', object({ hostname: preciseHostname, path: pathChange })],
  ExtensionRef: ['extensionRef', localReference],
  CORS: ['cors', cors],
};

function filters(types: readonly string[], once: readonly string[]): Schema {
  const rows = types.map((type) => [type, ...(httpFilters[type] as readonly [string, Schema])] as const);
  const filter = withRules(
    object({ ...Object.fromEntries(rows.map(([, field, schema]) => [field, schema])), type: oneOf(types) }, ['type']),
    ...rows.map(
      ([type, field]) =>
        [
          `has(self.${field}) == (self.type == '${type}')`,
          `${field} must be set if and only if type is ${type}`,
        ] as const,
    ),
  );
  return withRules(
    list(filter, 16),
    ...once.map((type) => [`self.filter(f, f.type == '${type}').size() <= 1`, `${type} must not be repeated`] as const),
    ...(once.includes('URLRewrite')
      ? [
          [
            "!self.exists(f, f.type == 'RequestRedirect') || !self.exists(f, f.type == 'URLRewrite')",
            'RequestRedirect and URLRewrite are mutually exclusive',
          ] as const,
        ]
      : []),
  );
}

const weight = integer(0, 1_000_000, { default: 1 });

function backendRefs(filterList: Schema): Schema {
  return list(withRules(object({ ...backend, filters: filterList, weight }, ['name']), needsPort), 16);
}

function typedValues(valueMax: number): Schema {
  const type = oneOf(['Exact', 'RegularExpression'], { default: 'Exact' });
  const value = text(valueMax, { minLength: 1 });
  return listBy('name', object({ name: headerName, type, value }, ['name', 'value']), 16);
}

const isPlainPath = "self.type == 'RegularExpression'";
const everyPath = { type: 'PathPrefix', value: '/' };
const pathMatch = withRules(
  {
    ...object({
      type: oneOf(['Exact', 'PathPrefix', 'RegularExpression'], { default: 'PathPrefix' }),
      value: text(1024, { default: '/' }),
    }),
    default: everyPath,
  },
  [`${isPlainPath} || self.value.startsWith('/')`, 'a path must start with /'],
  [
    `${isPlainPath} || !['//', '/./', '/../', '%2f', '%2F', '#'].exists(part, self.value.contains(part))`,
    'a path must not contain //, /./, /../, %2f or #',
  ],
  [
    `${isPlainPath} || !(self.value.endsWith('/.') || self.value.endsWith('/..'))`,
    'a path must not end with /. or /..',
  ],
  [
    `${isPlainPath} || self.value.matches(r"""^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+$""")`,
    'a path must contain only valid URL path characters',
  ],
);

const httpMatch = object({
  headers: typedValues(4096),
  method: oneOf(methods),
  path: pathMatch,
  queryParams: typedValues(1024),
});

const duration = { type: 'string', pattern: '^([0-9]{1,5}(h|m|s|ms)){1,4}$' };
const timeouts = withRules(object({ backendRequest: duration, request: duration }), [
  "!has(self.request) || !has(self.backendRequest) || duration(self.request) == duration('0s') || duration(self.backendRequest) <= duration(self.request)",
  'backendRequest must not exceed request',
]);

/** A prefix can be replaced only if the rule has exactly one prefix match. */
const onePrefix = "self.matches.size() == 1 && has(self.matches[0].path) && self.matches[0].path.type == 'PathPrefix'";
const replacesPrefix = (of: string): string =>
  `${of}.exists(f, (has(f.requestRedirect) && has(f.requestRedirect.path) && f.requestRedirect.path.type == 'ReplacePrefixMatch') || (has(f.urlRewrite) && has(f.urlRewrite.path) && f.urlRewrite.path.type == 'ReplacePrefixMatch'))`;

const httpFilterList = filters(Object.keys(httpFilters), [
  'RequestHeaderModifier',
  'ResponseHeaderModifier',
  'RequestRedirect',
  'URLRewrite',
  'CORS',
]);

const httpRule = withRules(
  object({
    backendRefs: backendRefs(httpFilterList),
    filters: httpFilterList,
    matches: list(httpMatch, 64, { default: [{ path: everyPath }] }),
    name: sectionName,
    timeouts,
  }),
  [
    '!has(self.backendRefs) || self.backendRefs.size() == 0 || !has(self.filters) || !self.filters.exists(f, has(f.requestRedirect))',
    'a rule with RequestRedirect must not have backendRefs',
  ],
  [
    `!has(self.filters) || !${replacesPrefix('self.filters')} || (${onePrefix})`,
    'ReplacePrefixMatch needs exactly one match, of type PathPrefix',
  ],
  [
    `!has(self.backendRefs) || !self.backendRefs.exists(b, has(b.filters) && ${replacesPrefix('b.filters')}) || (${onePrefix})`,
    'ReplacePrefixMatch in backendRefs needs exactly one match, of type PathPrefix',
  ],
);

const matchesMax = 128;
const rulesMax = 16;

/** Adds up the matches of all rules explicitly, because CEL has no sum function. */
function matchesBelowMax(): readonly [string, string] {
  const terms = Array.from(
    { length: rulesMax },
    (_, at) => `(self.size() > ${at} && has(self[${at}].matches) ? self[${at}].matches.size() : 0)`,
  );
  return [`${terms.join(' + ')} <= ${matchesMax}`, `all rules together must have at most ${matchesMax} matches`];
}

const routeFields = { hostnames: list(hostname, 16), parentRefs };

export const httpRouteSchema = {
  spec: object({
    ...routeFields,
    rules: withRules(
      list(httpRule, rulesMax, { minItems: 1, default: [{ matches: [{ path: everyPath }] }] }),
      matchesBelowMax(),
    ),
  }),
  status: routeStatus,
};

const grpcFilterList = filters(
  ['ResponseHeaderModifier', 'RequestHeaderModifier', 'RequestMirror', 'ExtensionRef'],
  ['RequestHeaderModifier', 'ResponseHeaderModifier'],
);

const grpcMethod = withRules(
  object({
    method: text(1024),
    service: text(1024),
    type: oneOf(['Exact', 'RegularExpression'], { default: 'Exact' }),
  }),
  ['has(self.service) || has(self.method)', 'a service, a method or both are required'],
  [
    `self.type != 'Exact' || !has(self.service) || self.service.matches(r"""^(?i)\\.?[a-z_][a-z_0-9]*(\\.[a-z_][a-z_0-9]*)*$""")`,
    'service is not the name of a gRPC service',
  ],
  [
    `self.type != 'Exact' || !has(self.method) || self.method.matches(r"""^[A-Za-z_][A-Za-z_0-9]*$""")`,
    'method is not the name of a gRPC method',
  ],
);

const grpcRule = object({
  backendRefs: backendRefs(grpcFilterList),
  filters: grpcFilterList,
  matches: list(object({ headers: typedValues(4096), method: grpcMethod }), 64),
  name: sectionName,
});

export const grpcRouteSchema = {
  spec: object({ ...routeFields, rules: withRules(list(grpcRule, rulesMax), matchesBelowMax()) }),
  status: routeStatus,
};

const streamBackends = list(withRules(object({ ...backend, weight }, ['name']), needsPort), 16, { minItems: 1 });
const streamRules = list(object({ backendRefs: streamBackends, name: sectionName }, ['backendRefs']), 1, {
  minItems: 1,
});
const serverNames = withRules(list(hostname, 1024, { minItems: 1 }), [
  '!self.exists(name, isIP(name))',
  'a hostname must not be an IP address',
]);

export const tlsRouteSchema = {
  spec: object({ hostnames: serverNames, parentRefs, rules: streamRules }, ['hostnames', 'rules']),
  status: routeStatus,
};

export const tcpRouteSchema = { spec: object({ parentRefs, rules: streamRules }, ['rules']), status: routeStatus };
