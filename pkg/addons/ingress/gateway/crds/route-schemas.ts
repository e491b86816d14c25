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
  subdomain,
  text,
  unionMember,
  withRules,
  type Rule,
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
const needsPort: Rule = [
  "self.group != '' || self.kind != 'Service' || has(self.port)",
  'Must have port for Service reference',
];

const pathMember = (field: string, type: string): readonly Rule[] =>
  unionMember(
    field,
    type,
    `${field} must be specified when type is set to '${type}'`,
    `type must be '${type}' when ${field} is set`,
  );

const pathChange = withRules(
  object(
    {
      replaceFullPath: text(1024),
      replacePrefixMatch: text(1024),
      type: oneOf(['ReplaceFullPath', 'ReplacePrefixMatch']),
    },
    ['type'],
  ),
  ...pathMember('replaceFullPath', 'ReplaceFullPath'),
  ...pathMember('replacePrefixMatch', 'ReplacePrefixMatch'),
);

const mirror = withRules(
  object(
    {
      backendRef: withRules(object(backend, ['name']), needsPort),
      fraction: withRules(
        object({ denominator: integer(1, undefined, { default: 100 }), numerator: integer(0) }, ['numerator']),
        ['self.numerator <= self.denominator', 'numerator must be less than or equal to denominator'],
      ),
      percent: integer(0, 100),
    },
    ['backendRef'],
  ),
  [
    '!has(self.percent) || !has(self.fraction)',
    'Only one of percent or fraction may be specified in HTTPRequestMirrorFilter',
  ],
);

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH'];

const setOf = (items: Schema, maxItems: number): Schema => list(items, maxItems, { 'x-kubernetes-list-type': 'set' });
const allOr = (items: Schema, maxItems: number, field: string, others: string): Schema =>
  withRules(setOf(items, maxItems), [
    "self.size() <= 1 || !('*' in self)",
    `${field} cannot contain '*' alongside other ${others}`,
  ]);
const origin = '(^\\*$)|(^(http(s)?):\\/\\/(((\\*\\.)?([a-zA-Z0-9\\-]+\\.)*[a-zA-Z0-9-]+|\\*)(:([0-9]{1,5}))?)$)';

const cors = object({
  allowCredentials: { type: 'boolean' },
  allowHeaders: allOr(headerName, 64, 'AllowHeaders', 'methods'),
  allowMethods: allOr(oneOf([...methods, '*']), 9, 'AllowMethods', 'methods'),
  allowOrigins: allOr(text(253, { minLength: 1, pattern: origin }), 64, 'AllowOrigins', 'origins'),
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

function filters(types: readonly string[], ...rules: readonly Rule[]): Schema {
  const rows = types.map((type) => [type, ...(httpFilters[type] as readonly [string, Schema])] as const);
  const filter = withRules(
    object({ ...Object.fromEntries(rows.map(([, field, schema]) => [field, schema])), type: oneOf(types) }, ['type']),
    ...rows.flatMap(([type, field]) =>
      unionMember(
        field,
        type,
        `filter.${field} must be specified for ${type} filter.type`,
        `filter.${field} must be nil if the filter.type is not ${type}`,
      ),
    ),
  );
  const once = (type: string): Rule => [
    `self.filter(f, f.type == '${type}').size() <= 1`,
    `${type} filter cannot be repeated`,
  ];
  const single = types.filter((type) => type !== 'RequestMirror' && type !== 'ExtensionRef');
  return withRules(list(filter, 16), ...rules, ...single.map(once));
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

const validCharacters = (pattern: string): string => `must only contain valid characters (matching ${pattern})`;
const plainTypes = "['Exact', 'PathPrefix']";
const pathCharacters = "^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+$";
const ifPlain = (rule: string, message: string, types = 'when type one of'): Rule => [
  `!(self.type in ${plainTypes}) || ${rule}`,
  `${message} ${types} ${plainTypes}`,
];
const everyPath = { type: 'PathPrefix', value: '/' };
const pathMatch = withRules(
  {
    ...object({
      type: oneOf(['Exact', 'PathPrefix', 'RegularExpression'], { default: 'PathPrefix' }),
      value: text(1024, { default: '/' }),
    }),
    default: everyPath,
  },
  ifPlain("self.value.startsWith('/')", "value must be an absolute path and start with '/'"),
  ...['//', '/./', '/../', '%2f', '%2F', '#'].map((part) =>
    ifPlain(`!self.value.contains('${part}')`, `must not contain '${part}'`),
  ),
  ...['/..', '/.'].map((end) => ifPlain(`!self.value.endsWith('${end}')`, `must not end with '${end}'`)),
  [
    `self.type in ${plainTypes} || self.type == 'RegularExpression'`,
    "type must be one of ['Exact', 'PathPrefix', 'RegularExpression']",
  ],
  ifPlain(`self.value.matches(r"""${pathCharacters}""")`, validCharacters(pathCharacters), 'for types'),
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
  'backendRequest timeout cannot be longer than request timeout',
]);

const retry = object({
  attempts: { type: 'integer', minimum: 0, default: 1 },
  backoff: duration,
  codes: { type: 'array', items: { type: 'integer', minimum: 400, maximum: 599 }, 'x-kubernetes-list-type': 'set' },
});

/** A prefix can be replaced only if the rule has exactly one prefix match. */
function prefixRules(field: string, type: string, when: string): readonly Rule[] {
  const onePrefix =
    "(self.matches.size() == 1 && has(self.matches[0].path) && self.matches[0].path.type == 'PathPrefix')";
  const replaces = (of: string): string =>
    `(has(${of}.filters) && ${of}.filters.exists_one(f, has(f.${field}) && has(f.${field}.path) && has(f.${field}.path.replacePrefixMatch)))`;
  const message = `using ${type} filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified`;
  return [
    [`!${replaces('self')} || ${onePrefix}`, `When ${message}`],
    [
      `!has(self.backendRefs) || !self.backendRefs.exists_one(b, ${replaces('b')}) || ${onePrefix}`,
      `Within backendRefs, ${when} ${message}`,
    ],
  ];
}

const httpFilterList = filters(Object.keys(httpFilters), [
  "!self.exists(f, f.type == 'RequestRedirect') || !self.exists(f, f.type == 'URLRewrite')",
  'May specify either httpRouteFilterRequestRedirect or httpRouteFilterRequestRewrite, but not both',
]);

const httpRule = withRules(
  object({
    backendRefs: backendRefs(httpFilterList),
    filters: httpFilterList,
    matches: list(httpMatch, 64, { default: [{ path: everyPath }] }),
    name: sectionName,
    retry,
    timeouts,
  }),
  [
    '!has(self.backendRefs) || self.backendRefs.size() == 0 || !has(self.filters) || !self.filters.exists(f, has(f.requestRedirect))',
    'RequestRedirect filter must not be used together with backendRefs',
  ],
  ...prefixRules('requestRedirect', 'RequestRedirect', 'when'),
  ...prefixRules('urlRewrite', 'URLRewrite', 'When'),
);

const matchesMax = 128;
const rulesMax = 16;

/** Adds up the matches of all rules explicitly, because CEL has no sum function. */
function matchesBelowMax(): Rule {
  const terms = Array.from(
    { length: rulesMax },
    (_, at) => `(self.size() > ${at} && has(self[${at}].matches) ? self[${at}].matches.size() : 0)`,
  );
  return [
    `${terms.join(' + ')} <= ${matchesMax}`,
    `While ${rulesMax} rules and 64 matches per rule are allowed, the total number of matches across all rules in a route must be less than ${matchesMax}`,
  ];
}

const distinctNames: Rule = [
  'self.all(a, !has(a.name) || self.filter(b, has(b.name) && b.name == a.name).size() == 1)',
  'Rule name must be unique within the route',
];

const routeFields = { hostnames: list(hostname, 16), parentRefs };

export const httpRouteSchema = {
  spec: object({
    ...routeFields,
    rules: withRules(
      list(httpRule, rulesMax, { minItems: 1, default: [{ matches: [{ path: everyPath }] }] }),
      matchesBelowMax(),
      distinctNames,
    ),
  }),
  status: routeStatus,
};

const grpcFilterList = filters(['ResponseHeaderModifier', 'RequestHeaderModifier', 'RequestMirror', 'ExtensionRef']);

const exactName = (field: string, pattern: string): Rule => [
  `self.type != 'Exact' || !has(self.${field}) || self.${field}.matches(r"""${pattern}""")`,
  `${field} ${validCharacters(pattern)}`,
];

const grpcMethod = withRules(
  object({
    method: text(1024),
    service: text(1024),
    type: oneOf(['Exact', 'RegularExpression'], { default: 'Exact' }),
  }),
  ['has(self.service) || has(self.method)', "One or both of 'service' or 'method' must be specified"],
  exactName('service', '^(?i)\\.?[a-z_][a-z_0-9]*(\\.[a-z_][a-z_0-9]*)*$'),
  exactName('method', '^[A-Za-z_][A-Za-z_0-9]*$'),
);

const grpcRule = object({
  backendRefs: backendRefs(grpcFilterList),
  filters: grpcFilterList,
  matches: list(object({ headers: typedValues(4096), method: grpcMethod }), 64),
  name: sectionName,
});

export const grpcRouteSchema = {
  spec: object({ ...routeFields, rules: withRules(list(grpcRule, rulesMax), matchesBelowMax(), distinctNames) }),
  status: routeStatus,
};

const streamBackends = list(withRules(object({ ...backend, weight }, ['name']), needsPort), 16, { minItems: 1 });
const streamRules = list(object({ backendRefs: streamBackends, name: sectionName }, ['backendRefs']), 1, {
  minItems: 1,
});
const isSubdomain = `matches(r"""^${subdomain}$""")`;
const serverNames = withRules(
  list(hostname, 1024, { minItems: 1 }),
  ['!self.exists(name, isIP(name))', 'Hostnames cannot contain an IP'],
  [`self.all(name, name.contains('*') || name.${isSubdomain})`, 'Hostnames must be valid based on RFC-1123'],
  [
    `self.all(name, !name.contains('*') || (name.startsWith('*.') && name.substring(2).${isSubdomain}))`,
    'Wildcards on hostnames must be the first label, and the rest of hostname must be valid based on RFC-1123',
  ],
);

export const tlsRouteSchema = {
  spec: object({ hostnames: serverNames, parentRefs, rules: streamRules }, ['hostnames', 'rules']),
  status: routeStatus,
};

/** The schema of TCPRoute and UDPRoute. */
export const portRouteSchema = { spec: object({ parentRefs, rules: streamRules }, ['rules']), status: routeStatus };
