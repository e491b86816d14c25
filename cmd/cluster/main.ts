export { runClusterAlias as main } from '../cli/cluster-aliases.ts';
