<h1>Home</h1>
<a href="/herd/odo">Odo</a>
