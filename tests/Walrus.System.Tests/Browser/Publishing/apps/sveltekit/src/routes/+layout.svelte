<script>
  import { onMount } from 'svelte';

  let { children } = $props();
  let count = $state();
  onMount(() => { count = 0; });
</script>

{@render children()}
<button onclick={() => count++}>{count}</button>

<style>:global(h1) { color: rgb(0, 0, 128); }</style>
