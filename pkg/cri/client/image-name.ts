const component = '[a-z0-9]+(?:(?:\\.|__?|-+)[a-z0-9]+)*';
const repositoryShape = new RegExp(`^${component}(?:/${component})*$`);
const label = '[a-zA-Z0-9]+(?:-+[a-zA-Z0-9]+)*';
const registryShape = new RegExp(`^(?:${label}(?:\\.${label})*|\\[[a-fA-F0-9:]+\\])(?::\\d+)?$`);
const digestShape = /^(?:sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128})$/;
const docker = 'docker.io';
/** More than a valid name, tag and digest can have together. */
const referenceMax = 1024;

/**
 * Returns name[:tag][@digest] with the default domain and tag filled in, or undefined if it is not a valid image name.
 * Follows the grammar of github.com/distribution/reference, as runtimes do.
 */
export function normalizeImage(image: string): string | undefined {
  if (image.length > referenceMax) return undefined;
  const [nameTag = '', digest, ...more] = image.split('@');
  const { domain, rest } = splitDomain(nameTag);
  const colon = rest.lastIndexOf(':');
  const repository = colon < 0 ? rest : rest.slice(0, colon);
  const tag = colon < 0 ? undefined : rest.slice(colon + 1);
  if (more.length > 0 || !registryShape.test(domain) || !repositoryShape.test(repository)) return undefined;
  if (tag !== undefined && !/^\w[\w.-]{0,127}$/.test(tag)) return undefined;
  if (digest !== undefined && !digestShape.test(digest)) return undefined;
  const version = digest === undefined ? `:${tag ?? 'latest'}` : `${tag === undefined ? '' : `:${tag}`}@${digest}`;
  return `${domain}/${repository}${version}`;
}

/** Splits a name into its registry and the rest, with Docker Hub's defaults. */
function splitDomain(name: string): { readonly domain: string; readonly rest: string } {
  const slash = name.indexOf('/');
  const first = slash < 0 ? '' : name.slice(0, slash);
  const hasDomain = /[.:A-Z]/.test(first) || first === 'localhost';
  const domain = !hasDomain || first === 'index.docker.io' ? docker : first;
  const rest = hasDomain ? name.slice(slash + 1) : name;
  return { domain, rest: domain === docker && !rest.includes('/') ? `library/${rest}` : rest };
}

/** Returns upstream's error for a name that `normalizeImage` rejects. */
export function imageNameError(image: string): string {
  const [repository = ''] = splitDomain(image).rest.split(':');
  if (repository === repository.toLowerCase()) return 'invalid reference format';
  return `invalid reference format: repository name (${repository}) must be lowercase`;
}

/** Returns the name without its tag and digest, and without normalizing it. */
export function withoutTag(image: string): string {
  return image.replace(/@.*$/, '').replace(/:[^/:]*$/, '');
}
