<script setup lang="ts">
/** Tells the reader, beside a field for one key, that their list is in another sketch than the one that the field uses. */
import type OwnKeys from './OwnKeys.vue';

defineProps<{ ownKeys: InstanceType<typeof OwnKeys> | undefined; sketch: string }>();
</script>

<template>
  <p v-if="ownKeys?.hasList" class="kit-list-pointer">
    Your list is not in this {{ sketch }}, but in a separate one further down.
    <button type="button" class="kit-button small" @click="ownKeys.show()">Go to your own keys</button>
  </p>
</template>

<style scoped>
.kit .kit-list-pointer {
  margin-block: 0.6rem;
  border-left: 4px solid var(--line-strong);
  background: var(--page-alt);
  padding: 0.45rem 0.8rem;
}
</style>
