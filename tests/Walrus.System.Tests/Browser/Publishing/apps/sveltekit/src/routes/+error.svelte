<h1>Missing</h1>
