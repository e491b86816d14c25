/** Popular Docker Official Images that are not simulated. They can be pulled, and their misspellings cannot. */
export const otherOfficialImages: readonly string[] = `
  almalinux amazonlinux bash caddy cassandra centos consul couchdb docker drupal eclipse-temurin elasticsearch fedora
  ghost golang gradle haproxy influxdb jenkins jetty jruby kibana logstash maven mono nats neo4j nextcloud openjdk php
  pypy rabbitmq registry rockylinux ruby rust solr sonarqube telegraf tomcat traefik varnish vault wordpress zookeeper
`
  .trim()
  .split(/\s+/);

/** The number of insertions, deletions, substitutions and transpositions between two strings. */
function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, column) => column)];
  const at = (row: number, column: number): number => rows[row]?.[column] ?? Infinity;
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const transposed = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? at(i - 2, j - 2) + 1 : Infinity;
      const substituted = at(i - 1, j - 1) + Number(a[i - 1] !== b[j - 1]);
      row.push(Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, substituted, transposed));
    }
  }
  return at(a.length, b.length);
}

const letterSet = (name: string): string => [...new Set(name)].sort().join('');

/**
 * Reports whether `name` looks like a typo of `image`. Short names are close to many legitimate ones (`code`, `node`),
 * so the tolerance grows with the length.
 */
export function isMisspelling(name: string, image: string): boolean {
  if (name === image || Math.abs(name.length - image.length) > 2) return false;
  if (image.length <= 4 && letterSet(name) !== letterSet(image)) return false;
  return editDistance(name, image) <= (image.length >= 7 || letterSet(name) === letterSet(image) ? 2 : 1);
}
