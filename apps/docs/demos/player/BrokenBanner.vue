<script setup lang="ts" generic="V extends ProtocolTypes">
/** Warns that the run uses a protocol with an injected bug, and states the lesson once an invariant is violated. */
import type { ProtocolTypes } from '@dsys/core';
import type { Variant } from './scene.ts';

defineProps<{ variant: Variant<V>; violation: object | null }>();
const emit = defineEmits<{ leave: [] }>();
</script>

<template>
  <div v-if="variant.fault !== null" class="player-banner" role="note" aria-label="Broken variant">
    <div>
      <p><strong>This protocol is deliberately broken:</strong> {{ variant.fault }}</p>
      <p role="status"
        ><template v-if="violation && variant.conclusion"
          ><strong>Conclusion:</strong> {{ variant.conclusion }}</template
        ></p
      >
    </div>
    <button type="button" class="kit-button" @click="emit('leave')">Use the correct protocol</button>
  </div>
</template>
