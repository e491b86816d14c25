import type { LoadedImage } from '../images/load-images.ts';
import type { RegistryLogin } from '../images/outbound/host-credentials.ts';

/** A directory whose files a Dockerfile can copy. */
export interface DirectoryContext {
  /** An absolute path without symbolic links. */
  readonly directory: string;
  /** The patterns of its .dockerignore file. */
  readonly ignorePatterns: readonly string[];
  /** Set if the directory is on another host, and `store` has an up-to-date copy of it. */
  readonly upload?: { readonly store: string; readonly bytes: number };
}

/** What `--build-context` gives a name to. */
export type NamedContext = { readonly name: string } & (DirectoryContext | { readonly image: string });

/** One build. It is plain JSON, because the docker driver sends it to the cluster's container. */
export interface BuildRequest {
  /** Full names, such as docker.io/library/app:dev. */
  readonly tags: readonly string[];
  /** The text of the Dockerfile. */
  readonly dockerfile: string;
  readonly context: DirectoryContext;
  readonly namedContexts: readonly NamedContext[];
  readonly secrets: readonly { readonly id: string; readonly base64: string }[];
  /** Each is NAME=VALUE. */
  readonly buildArgs: readonly string[];
  /** Each is NAME=VALUE. */
  readonly labels: readonly string[];
  /** Each is HOST:ADDRESS. */
  readonly extraHosts: readonly string[];
  readonly target: string | undefined;
  /** Defaults to the nodes'. */
  readonly platform: string | undefined;
  readonly usesCache: boolean;
  /** Whether base images are pulled even if the cache has them. */
  readonly pulls: boolean;
  /** Whether RUN steps have the cluster's network. */
  readonly hasNetwork: boolean;
  readonly cacheBytesMax: number;
  /** The user's logins by registry, if the build runs in a container. They are never written to a disk there. */
  readonly logins?: Readonly<Record<string, RegistryLogin>>;
}

export interface BuiltImage {
  /** The digest of the image's configuration. */
  readonly id: string;
  /** One for each tag. */
  readonly loaded: readonly LoadedImage[];
}

/** Loads the images of an OCI layout into the cluster. */
export type LoadLayout = (layout: string) => Promise<readonly LoadedImage[]>;
