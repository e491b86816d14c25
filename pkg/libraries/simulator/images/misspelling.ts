import { editDistance } from '../../../base/edit-distance.ts';

/** Popular Docker Official Images that are not simulated. They can be pulled, and their misspellings cannot. */
export const otherOfficialImages: readonly string[] = `
  almalinux amazonlinux bash caddy cassandra centos consul couchdb docker drupal eclipse-temurin elasticsearch fedora
  ghost golang gradle haproxy influxdb jenkins jetty jruby kibana logstash maven mono nats neo4j nextcloud openjdk php
  pypy rabbitmq registry rockylinux ruby rust solr sonarqube telegraf tomcat traefik varnish vault wordpress zookeeper
`
  .trim()
  .split(/\s+/);

const letterSet = (name: string): string => [...new Set(name)].sort().join('');

/**
 * Reports whether `name` looks like a typo of `image`. Short names are close to many legitimate ones (`code`, `node`),
 * so the tolerance grows with the length.
 */
export function isMisspelling(name: string, image: string): boolean {
  if (name === image || Math.abs(name.length - image.length) > 2) return false;
  if (image.length <= 4 && letterSet(name) !== letterSet(image)) return false;
  const distance = editDistance(name, image, { transpositions: true });
  return distance <= (image.length >= 7 || letterSet(name) === letterSet(image) ? 2 : 1);
}
