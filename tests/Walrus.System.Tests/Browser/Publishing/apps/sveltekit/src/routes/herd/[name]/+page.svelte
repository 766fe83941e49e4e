<script>
  let { data } = $props();
</script>

<h1>Walrus {data.name}</h1>
