<script setup lang="ts">
/** The fields that the reader has added to `status()`. Those that differ from the previous step are marked. */
import { hasChanged, type NodeState } from '../model.ts';

defineProps<{ nodes: readonly NodeState[]; before: readonly NodeState[] | undefined }>();
</script>

<template>
  <dl class="lab-details lab-fields" aria-label="Other fields of status()" tabindex="0">
    <template v-for="({ id, role, fields }, i) in nodes" :key="id">
      <dt>{{ id }}</dt>
      <dd>
        <component :is="hasChanged(field, before?.[i]) ? 'mark' : 'span'" v-for="(field, j) in fields" :key="j"
          >{{ field.name }}: {{ field.value }}</component
        >
        <span v-if="role === 'down'">down</span>
      </dd>
    </template>
  </dl>
</template>
