/** Functions that replace a member of any node. */
import type { EffectNode, Node } from "lockstep/replica"

export const replace = <S, C, R>(node: Node<S, C, R>, id: string): Promise<void> =>
  node.replaceMember(id, { force: true })

export const replaceWithEffect = <S, C, R>(node: EffectNode<S, C, R>, id: string) => node.replaceMember(id)
