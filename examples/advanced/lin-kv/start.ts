import type { Parts } from './service.ts';

/** A node class with separate methods for the first start and for restarts. */
interface Kind<Node, Options> {
  restart(options: Options): Promise<Node>;
  join(options: Options): Promise<Node>;
  bootstrap(options: Options & Pick<Parts, 'members'>): Promise<Node>;
}

/**
 * Restarts from disk. If the disk is empty, bootstraps or joins the cluster. If neither was requested, the disk is
 * considered lost.
 */
export async function startNode<Node, Options extends object>(
  kind: Kind<Node, Options>,
  options: Options,
  { members, join }: Required<Pick<Parts, 'members' | 'join'>>,
): Promise<Node> {
  try {
    return await kind.restart(options);
  } catch (error) {
    const isNew = (error as { code?: string }).code?.endsWith('not-begun') && (members.length > 0 || join);
    if (!isNew) throw error;
    return join ? kind.join(options) : kind.bootstrap({ ...options, members });
  }
}
