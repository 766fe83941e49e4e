// Generated from clients/typescript/wallet. Run `node scripts/wallet.js` in clients/typescript to update it.
var Z=class extends Error{name="WalrusError";code;status;reason;retryAfter;mayHavePaid=!1;idempotencyKey;constructor(t,n,r={}){
super(n,r),this.code=t,this.status=r.status,this.reason=r.reason,this.retryAfter=r.retryAfter}get isTransient(){return this.
code==="Unavailable"||this.code==="StaleState"}};var yt=class extends Error{};function lt(e,t){if(!e)throw new yt(t)}function xn(e,t,n){try{return n()}catch(r){throw r instanceof yt?new Z(e,`${t} is\
 invalid: ${r.message}.`,{cause:r}):r}}function Lt(e,t,n){if(!Number.isSafeInteger(t)||t<n)throw new RangeError(`${e} mu\
st be a whole number from ${n} up, not ${t}.`)}var zr=/^[\w-]{42}[AEIMQUYcgkosw048]$/,Xr=/^0x[0-9a-f]{64}$/,Hs="A".repeat(43);function En(e){return zr.test(e)}function An(e){
return Xr.test(e)}function Re(e){if(!/^0x[0-9a-fA-F]{1,64}$/.test(e))throw new TypeError(`Invalid id ${JSON.stringify(e)}: an object or si\
te id is 0x and up to 64 hexadecimal digits.`);return`0x${e.slice(2).toLowerCase().padStart(64,"0")}`}function Tn(e){return Uint8Array.fromBase64(e,{alphabet:"base64url"})}function Bn(e){return`0x${e.toHex()}`}function On(e){
return Uint8Array.fromHex(e.slice(2))}function Ut(e,t){let n;try{n=JSON.parse(e)}catch(r){throw new yt("it is not JSON",{cause:r})}return t(n,"it")}function Pt(e,t){
return(n,r)=>(lt(typeof n=="string"&&e(n),`${r} is not ${t}`),n)}var z=Pt(()=>!0,"a string"),Ie=Pt(En,"a blob id"),st=Pt(
An,"an object id"),Kr=Pt(e=>/^\d{1,20}$/.test(e),"a decimal string"),Qr=Pt(e=>!Number.isNaN(Date.parse(e)),"a time"),X=(e,t)=>BigInt(
Kr(e,t)),_e=(e,t)=>Date.parse(Qr(e,t)),K=(e,t)=>(lt(typeof e=="number"&&Number.isSafeInteger(e)&&e>=0,`${t} is not a who\
le number`),e),at=(e,t)=>(lt(typeof e=="boolean",`${t} is neither true nor false`),e);function H(e){return(t,n)=>t==null?
void 0:e(t,n)}function nt(e){return(t,n)=>(lt(Array.isArray(t),`${n} is not a list`),t.map(r=>e(r,`an item of ${n}`)))}var Vt=(e,t)=>(lt(
typeof e=="object"&&e!==null&&!Array.isArray(e),`${t} is not an object`),new Map(Object.entries(e)));function _(e){return(t,n)=>{
let r=Vt(t,n);return Object.fromEntries(Object.entries(e).map(([o,s])=>[o,s(r.get(o),o)]))}}function Sn(e,t){let n=0;for(let r of e)n+=t(r);return n}var Jr=new TextEncoder;function Yt(e){return Jr.encode(e)}function Tt(e){let t=new Uint8Array(Sn(e,r=>r.length)),n=0;for(let r of e)
t.set(r,n),n+=r.length;return t}function jn(e){return crypto.getRandomValues(new Uint8Array(e))}var Qs={start:0,end:Number.POSITIVE_INFINITY};async function Rn(e,t=Number.POSITIVE_INFINITY){let n=[],r=0;for await(let o of e){if(r+=o.length,r>t)throw new Z("Verif\
icationFailed",`The gateway's response has more than ${t} bytes.`);n.push(o)}return Tt(n)}var to=16<<20,eo=65536,no=500,ro=_({error:_({message:z,details:nt(_({reason:H(z)}))})}),Zt=class{status;headers;#e;#t;#n;constructor(t,n,r){
this.status=t.status,this.headers=t.headers,this.#e=t.body,this.#t=n,this.#n=r}async*parts(){let t=this.#e?.getReader(),
n=!1;try{for(;t;){let{done:r,value:o}=await this.#t.wait(()=>t.read(),this.#n);if(r)break;yield o}n=!0}finally{this.#t.end(
n)}}bytes(t){return Rn(this.parts(),t)}async json(t){let n=new TextDecoder().decode(await this.bytes(to));return xn("Ver\
ificationFailed","The gateway's response",()=>Ut(n,t))}discard(){this.#t.end(!1)}async toError(){let{message:t,reason:n}=oo(
await this.#o()),r=Number(this.headers.get("Retry-After")),o=t.slice(0,no).replace(/\p{Cc}+/gu," ").trim();return n==="N\
OT_FOUND"?new Z("Refused",`The gateway lacks a route, and may need a newer release: ${o}`,{status:this.status,reason:n}):
new Z(so(this.status),`The gateway returned ${this.status}${o&&`: ${o}`}`,{status:this.status,reason:n,retryAfter:r>0?1e3*
r:void 0})}async#o(){let t=new TextDecoder,n="";for await(let r of this.parts())if(n+=t.decode(r,{stream:!0}),n.length>eo)
break;return n}};function oo(e){try{let{error:t}=Ut(e,ro);return{message:t.message,reason:t.details[0]?.reason}}catch(t){
if(t instanceof yt)return{message:e};throw t}}function so(e){return e===404?"NotFound":e===402?"PaymentRequired":[408,429,
500,502,503,504].includes(e)?"Unavailable":"Refused"}var io=2**31-1,zt=class{#e=new AbortController;#t;#n;#o=()=>this.#e.abort();constructor(t,n){n?.throwIfAborted(),this.#t=
t,this.#n=n,n?.addEventListener("abort",this.#o)}get signal(){return this.#e.signal}async wait(t,n){let r=setTimeout(this.#o,
Math.min(n,io));try{return this.#n?.throwIfAborted(),await t()}catch(o){let s=this.signal.aborted?`sent nothing for ${n}\
 ms`:`is unreachable or broke the connection: ${In(o)}`;throw this.end(!1),this.#n?.throwIfAborted(),new Z("Unavailable",
`The gateway at ${this.#t} ${s}.`,{cause:o})}finally{clearTimeout(r)}}end(t){this.#n?.removeEventListener("abort",this.#o),
t||this.#o()}};function In(e){return e instanceof Error?(e.cause===void 0?"":In(e.cause))||e.message:String(e)}var _n=3e4,ao=100,co=36e5,Xt=class{#e;#t;#n;#o=0;#s=0;#r;constructor(t,n,r){this.#e=t,this.#t=n,this.#n=r}reached(t){t<=
this.#s||(this.#s=t,this.#o=0,this.#r=void 0)}async pauseAfter(t){if(t instanceof Z&&this.#a(t)){let r=Math.max(t.retryAfter??
this.#t,ao);return vn(Math.min(r,_n),this.#n)}if(!(t instanceof Z&&t.isTransient)||++this.#o>=this.#e)throw t;let n=Math.
max(this.#t*2**(this.#o-1),t.retryAfter??0);await vn(Math.min(n,_n),this.#n)}#a(t){return t.reason!=="READS_PAUSED"||this.#e===
1?!1:(this.#r??=Date.now(),Date.now()-this.#r<co)}async run(t){for(;;)try{return await t()}catch(n){await this.pauseAfter(
n)}}};async function vn(e,t){t?.throwIfAborted(),await new Promise(n=>{let r=()=>{clearTimeout(o),t?.removeEventListener(
"abort",r),n()},o=setTimeout(r,e);t?.addEventListener("abort",r)}),t?.throwIfAborted()}var fo=4<<20,Kt=class{maxAttempts;url;#e;#t;#n;constructor(t,n){this.url=uo(t),this.maxAttempts=n.maxAttempts??4,this.#e=
n.retryDelay??1e3,this.#t=n.timeout??1e5,this.#n=(r,o)=>(n.fetch??fetch)(r,o),Lt("maxAttempts",this.maxAttempts,1),Lt("r\
etryDelay",this.#e,0),Lt("timeout",this.#t,1)}retries(t){return new Xt(this.maxAttempts,this.#e,t)}async send(t,n){let r=new URL(
t,this.url);for(let[d,h]of Object.entries(n.query??{}))h!==void 0&&r.searchParams.set(d,String(h));let o=new Headers(n.headers),
s=new zt(this.url.origin,n.signal),i={method:n.method??"GET",headers:o,body:n.body??null,signal:s.signal},c=Math.round(this.#t*
(1+(n.work??0)/fo)),f=await s.wait(()=>this.#n(r,i),c),l=new Zt(f,s,this.#t);if(!f.ok)throw await l.toError();return l}get(t,n,r,o){
let s={query:n,headers:{Accept:"application/json"},signal:o};return this.retries(o).run(async()=>(await this.send(t,s)).
json(r))}};function uo(e){let t=URL.canParse(e)?new URL(e):void 0;if(t?.protocol!=="http:"&&t?.protocol!=="https:")throw new TypeError(
`Invalid gateway ${JSON.stringify(e)}: expected a URL that starts with http:// or https://.`);if(t.username||t.password)
throw new TypeError("A gateway's URL cannot have a user or password. Send them with the fetch option.");return t.pathname.
endsWith("/")||(t.pathname+="/"),t}function D(e,t,...n){let r=Object.assign(document.createElement(e),t);return r.append(...n),r}function Bt(e,t,n="button"){
return D("button",{type:"button",className:n,onclick:t},e)}var Qt=class{#e=D("div",{});#t=D("p",{className:"wallet-notice",role:"status",tabIndex:-1});constructor(t){t.replaceChildren(
this.#e,this.#t)}showObstacle(t){this.#e.replaceChildren(D("p",{},t))}showClosed(t,n){let r=D("input",{type:"file",className:"\
sr"});r.onchange=()=>{let[i]=r.files??[];r.value="",i&&t(i)};let o=D("label",{className:"button filled"},"Open a key fil\
e",r),s=Bt("Create a key",({detail:i})=>i>1||n());this.#e.replaceChildren(D("p",{},"The key stays in this tab until you \
close or reload it. It is never sent anywhere."),D("div",{className:"buttons"},o,s))}showOpen(t,n){let r=D("button",{type:"\
button",className:"link",title:"Copy the address"},"Copy");r.dataset.copy=t,this.#e.replaceChildren(D("p",{},"Address: ",
D("span",{className:"id"},t),r),D("div",{className:"buttons"},Bt("Close the wallet",n)))}say(t){this.#t.textContent=t}catchFocus(){
document.activeElement===document.body&&this.#t.focus()}};var Ot=1000000000n,lo=_({id:st,node:st,nodeName:z,principal:X,worth:X,earnings:nt(_({epoch:K,earned:X})),canWithdraw:at,
withdrawEpoch:H(K),withdrawableEpoch:K,canVote:at,votes:nt(_({proposal:st})),warnings:nt(_({message:z}))}),ho=_({stakes:nt(
lo),after:H(st)});async function ve(e,t,n,r){let o=[],s;do{let i=await e.get(`v1/ledger/accounts/${t}/stakes`,{limit:1e3,
after:s,minHeight:n},ho,r);if(i.after!==void 0&&s!==void 0&&i.after<=s)throw new Z("VerificationFailed","The gateway's l\
ist does not end.");o.push(...i.stakes),s=i.after}while(s!==void 0);return o}function Nn({canVote:e,votes:t},n){return e&&
t.every(r=>r.proposal!==n)}var po=_({proposals:nt(_({id:st,title:z,details:z,isPassing:at}))});async function kn(e,t,n){
return(await e.get("v1/ledger/proposals",{minHeight:t},po,n)).proposals}var yo=_({nodes:nt(_({id:st,name:z,account:st}))});
async function Jt(e,t){return(await e.get("v1/ledger/nodes",{},yo,t)).nodes}var mo=_({nodes:nt(_({id:st,warnings:nt(_({message:z}))}))});
async function Ln(e,t,n){return(await e.get("v1/ledger/yields",{},mo,n)).nodes.find(({id:o})=>o===t)?.warnings.map(({message:o})=>o)??
[]}function Un(e){return Ot/1000n+3n*(e?.storeFee??0n)}var wo=_({networkId:st,epoch:K,epochStart:H(_e),epochDurationMs:K,maxEpochsAhead:K,nShards:K,prices:_({storagePricePerUnit:X,
readPricePerMib:H(X)}),head:_({time:_e}),fees:H(_({storeFee:X,defaultMaxFee:X}))});function Pn(e,t){let n=(r,o)=>{let s=wo(
r,o);return lt(s.nShards>=4&&s.nShards<=1e3,`no network has ${s.nShards} shards`),lt(s.epochDurationMs>0&&s.maxEpochsAhead>
0,"the network has no epochs"),s};return e.get("v1/ledger/info",{},n,t)}var bo=_({balance:X,nonce:K});async function $n(e,t,n,r){
try{return await e.get(`v1/ledger/accounts/${t}`,{limit:1,minHeight:n},bo,r)}catch(o){if(o instanceof Z&&o.reason==="ACC\
OUNT_NOT_FOUND")return;throw o}}var go=(e,t)=>new Map([...Vt(e??{},t)].map(([n,r])=>[n,z(r,"an attribute")])),Ne=_({id:st,
blobId:Ie,certifiedEpoch:H(K),deletable:at,storage:_({endEpoch:K,storageSize:X}),attributes:go});function ke(e,t,n){let r=(o,s)=>{
let i=Vt(o,s);if(i.get("type")==="sharedBlob")return Ne(i.get("blob"),"blob");if(i.get("type")==="blob")return Ne(o,s);throw new Z(
"NotFound",`Object ${t} is not a blob.`)};return e.get(`v1/ledger/objects/${t}`,{},r,n)}var xi=_({objects:nt(Ne),after:H(
st)});var xo=_({blobId:Ie,endEpoch:H(K),encodingType:H(z),unreadable:H(at),permanentEndEpoch:H(K),owned:H(nt(_({objectId:st,endEpoch:K,
deletable:at,contentType:H(z)}))),kept:H(_({objectId:st,endEpoch:K,funds:X,fundedUntilEpoch:K}))}),Ei=_({renewalFee:X,blobs:nt(
xo)});var Ai=_({maxBodySize:H(X),maxBlobSize:H(X)});var Ti=_({compactPacks:H(at),balancedPacks:H(at)});var Bi=_({url:z});var St=class{#e=new Uint8Array(256);#t=0;fixed(t){if(this.#t+t.length>this.#e.length){let n=new Uint8Array(2*(this.#t+t.
length));n.set(this.#e),this.#e=n}return this.#e.set(t,this.#t),this.#t+=t.length,this}u8(t){return this.#n(t,1)}u16(t){
return this.#n(t,2)}u32(t){return this.#n(t,4)}u64(t){return this.#n(t,8)}uleb(t){return t<128?this.u8(t):this.u8(t&127|
128).uleb(t>>>7)}bool(t){return this.u8(t?1:0)}bytes(t){return this.uleb(t.length).fixed(t)}string(t){return this.bytes(
Yt(t))}hash(t){return this.fixed(Uint8Array.fromHex(t))}blobId(t){return this.fixed(Tn(t))}objectId(t){return this.fixed(
On(t))}vector(t,n){this.uleb(t.length);for(let r of t)n(r);return this}toBytes(){return this.#e.slice(0,this.#t)}#n(t,n){
let r=BigInt(t),o=[];for(;o.length<n;r>>=8n)o.push(Number(r&255n));if(r!==0n)throw new RangeError(`${t} does not fit an \
unsigned integer of ${8*n} bits.`);return this.fixed(o)}};function te(e){return e instanceof Uint8Array||ArrayBuffer.isView(e)&&e.constructor.name==="Uint8Array"&&"BYTES_PER_ELEM\
ENT"in e&&e.BYTES_PER_ELEMENT===1}var Ft=e=>e?`"${e}" `:"",Le=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function it(e,t=""){
if(typeof e!="number")throw new TypeError(Ft(t)+"expected number, got "+typeof e);if(!Number.isSafeInteger(e)||e<0)throw new RangeError(
Ft(t)+"expected integer >= 0, got "+e);return e}function Mn(e,t=""){if(typeof e!="boolean")throw new TypeError(Ft(t)+"expected boolean, got type="+typeof e);return e}function rt(e,t,n=""){
if(te(e)&&(t===void 0||e.length===t))return e;t!==void 0&&it(t,"length");let r=te(e),o=t!==void 0?` of length ${t}`:"",s=r?
`length=${e.length}`:`type=${typeof e}`,i=Ft(n)+"expected Uint8Array"+o+", got "+s;throw r?new RangeError(i):new TypeError(
i)}function Ue(e){return Uint8Array.from(rt(e))}var Eo=(e,t)=>{if(e===null||typeof e!="object"||Array.isArray(e)||Object.prototype.toString.call(e)!=="[object Object]")
throw new TypeError(Ft(t==="object"?"":t)+"expected object, got type="+typeof e)},Fn=(e,t)=>{if(Eo(e,t),ArrayBuffer.isView(
e))throw new TypeError(`"${t}" expected object, got ArrayBuffer view`);if(Le(e,"__proto__"))throw new TypeError(`"${t}._\
_proto__" is not allowed`)};function jt(e,t=!0){if(t!==!0&&t!==!1)throw new TypeError('"checkFinished" expected boolean,\
 got type='+typeof t);if(e.destroyed)throw new Error("hash was destroyed");if(t&&e.finished)throw new Error("digest() wa\
s already called")}function ee(e,t){rt(e,void 0,"output");let n=t.outputLen;if(!(e.length>=n))throw new RangeError('"out\
put" expected length >= '+n)}function ne(e){return new Uint32Array(e.buffer,e.byteOffset,Math.floor(e.byteLength/4))}function gt(...e){for(let t=0;t<e.length;t++)e[t].fill(0)}function Pe(e){return new DataView(e.buffer,e.byteOffset,e.byteLength)}var re=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;function Dn(e){return e<<24&4278190080|e<<8&16711680|
e>>>8&65280|e>>>24&255}var oe=re?e=>e:e=>Dn(e)>>>0;function Ao(e){for(let t=0;t<e.length;t++)e[t]=Dn(e[t]);return e}var Cn=re?
e=>e:Ao,Hn=typeof Uint8Array.from([]).toHex=="function"&&typeof Uint8Array.fromHex=="function",To=Array.from({length:256},
(e,t)=>t.toString(16).padStart(2,"0"));function se(e){if(rt(e),Hn)return e.toHex();let t=[],n="";for(let r of e)t.push(To[r]),
t.length===4096&&(n+=t.join(""),t.length=0);return n+t.join("")}function qn(e){return e>=48&&e<=57?e-48:e>=65&&e<=70?e-55:
e>=97&&e<=102?e-87:void 0}function ie(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);
if(Hn)try{return Uint8Array.fromHex(e)}catch(o){throw o instanceof SyntaxError?new RangeError(o.message):o}let t=e.length,
n=t/2;if(t%2)throw new RangeError("hex string expected, got unpadded hex of length "+t);let r=new Uint8Array(n);for(let o=0,
s=0;o<n;o++,s+=2){let i=qn(e.charCodeAt(s)),c=qn(e.charCodeAt(s+1));if(i===void 0||c===void 0){let f=e[s]+e[s+1];throw new RangeError(
'hex string expected, got non-hex character "'+f+'" at index '+s)}r[o]=i*16+c}return r}function $e(...e){let t=0;for(let r=0;r<e.length;r++){let o=e[r];rt(o),t+=o.length}let n=new Uint8Array(t);for(let r=0,o=0;r<
e.length;r++){let s=e[r];n.set(s,o),o+=s.length}return n}function Wn(e,t,n="opts",r=[]){Fn(e,"defaults"),t!==void 0&&Fn(t,n);let o=Object.assign(Object.create(null),e,t);if(t===
void 0)return o;let s=Object.getPrototypeOf(t);if((s===Object.prototype||s===null)&&Object.getOwnPropertyNames(t).length===
Object.keys(t).length)return o;for(let i of r.concat(Object.keys(e)))if(Le(t,i))Object.prototype.propertyIsEnumerable.call(
t,i)||(o[i]=t[i]);else if(i in t){for(let c=s;c!==null;c=Object.getPrototypeOf(c))if(Le(c,i)){if(c===Object.prototype)break;
throw new TypeError(`"${i}" option must be an own property`)}}return o}function Fe(e,t,n,r=!1){let o=Uint8Array.prototype,s=Object.getPrototypeOf,i=ArrayBuffer.isView,c=Object.prototype.hasOwnProperty,
f=Object.getOwnPropertyDescriptor(s(o),Symbol.toStringTag).get;return Object.freeze(Object.assign((d,h)=>r&&h!==void 0||
!i(d)||s(d)!==o||f.call(d)!=="Uint8Array"||c.call(d,"length")||c.call(d,"buffer")||c.call(d,"byteOffset")||c.call(d,"byt\
eLength")||d.length>t?e(d,h):n(d,d.length),e))}function Bo(e,t,n){let r=t(void 0);return e.outputLen=r.outputLen,e.blockLen=
r.blockLen,e.canXOF=r.canXOF,e.create=o=>t(o),n&&Object.assign(e,n),Object.freeze(e)}function ae(e,t){return Bo((r,o)=>{
let s=e(o);try{return s.update(r).digest()}catch(i){throw s.destroy(),i}},e,t)}function Gn(e=32){it(e,"bytesLength");let t=typeof globalThis=="object"?globalThis.crypto:null;if(typeof t?.getRandomValues!=
"function")throw new Error("crypto.getRandomValues must be defined");if(e>65536)throw new RangeError(`"bytesLength" expe\
cted <= 65536, got ${e}`);return t.getRandomValues(new Uint8Array(e))}var Vn=e=>({oid:Uint8Array.from([6,9,96,134,72,1,101,
3,4,2,e])});var Yn=(()=>{let e="0123456789abcdefea489fd61c02b753b8c052fdae3671947931dcbe265a40f8905724afe1bc683d2c6a0b834d75fe19c51f\
ed4a0763928bdb7ec13950f4862a6fe9b308c2d714a5a2847615fb9e3cd0",t=new Uint8Array(256);for(let n=0;n<256;n++)t[n]=parseInt(
e[n%160],16);return t})();var Oo=e=>e/2**32|0,So=e=>e>>>0;function Zn(e,t,n,r){let o=Oo(n),s=So(n);e.setUint32(t,r?s:o,r),e.setUint32(t+4,r?o:s,r)}var ce=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(t,n,r,o){
it(t,"blockLen"),it(n,"outputLen"),it(r,"padOffset"),Mn(o,"isLE"),this.blockLen=t,this.outputLen=n,this.padOffset=r,this.
isLE=o,this.buffer=new Uint8Array(t),this.view=Pe(this.buffer)}update(t){jt(this),rt(t);let{view:n,buffer:r,blockLen:o}=this,
s=t.length,i=!1;for(let c=0;c<s;){let f=Math.min(o-this.pos,s-c);if(f===o){if(s-c<2*o&&t.byteLength-c>=o){r.set(s===o?t:
t.subarray(c,c+o)),this.process(n,0),r.fill(0),c+=o,i=!0;continue}let l=Pe(t);for(;o<=s-c;c+=o)this.process(l,c);i=!0;continue}
r.set(c===0&&f===s?t:t.subarray(c,c+f),this.pos),this.pos+=f,c+=f,this.pos===o&&(this.process(n,0),this.pos=0,i=!0)}return this.
length+=t.length,i&&this.roundClean(),this}digestInto(t){jt(this),ee(t,this),this.finished=!0;let{buffer:n,view:r,blockLen:o,
isLE:s}=this,{pos:i}=this;n[i++]=128,n.fill(0,i),this.padOffset>o-i&&(this.process(r,0),n.fill(0)),Zn(r,o-8,this.length*
8,s),this.process(r,0),this.roundClean();let c=this.outputLen,f=c/4,l=this.get();if(c%4||f>l.length)throw new Error("inv\
alid outputLen");for(let d=0,h=0;d<f;d++,h+=4){let p=l[d];s?(t[h]=p,t[h+1]=p>>>8,t[h+2]=p>>>16,t[h+3]=p>>>24):(t[h]=p>>>
24,t[h+1]=p>>>16,t[h+2]=p>>>8,t[h+3]=p)}}digest(){let{buffer:t,outputLen:n}=this;this.digestInto(t);let r=t.slice(0,n);return this.
destroy(),r}_cloneIntoMeta(t){let{buffer:n,length:r,finished:o,destroyed:s,pos:i}=this;return t.destroyed=s,t.finished=o,
t.length=r,t.pos=i,i&&t.buffer.set(n),t}clone(){return this._cloneInto()}};var qe=Uint32Array.from([1779033703,4089235720,3144134277,2227873595,1013904242,4271175723,2773480762,1595750129,1359893119,
2917565137,2600822924,725511199,528734635,4215389547,1541459225,327033209]);var jo=["dkLen","key","salt","personalization"],J=Int32Array.from([4089235720,1779033703,2227873595,3144134277,4271175723,
1013904242,1595750129,2773480762,2917565137,1359893119,725511199,2600822924,4215389547,528734635,327033209,1541459225]),
Ro=(()=>{let e=new Uint8Array(192);for(let t=0;t<192;t++)e[t]=Yn[t]<<1;return e})(),fe=Cn;function Io(e,t={},n,r,o){if(it(
n),e<=0||e>n)throw new Error('"dkLen" must be 1..'+n+", got "+e);let{key:s,salt:i,personalization:c}=t;if(s!==void 0&&(rt(
s,void 0,"key"),s.length<1||s.length>n))throw new Error('"key" expected to be undefined or of length=1..'+n);i!==void 0&&
rt(i,r,"salt"),c!==void 0&&rt(c,o,"personalization")}var Me=class{S;buffer;buffer32;words;finished=!1;destroyed=!1;length=0;pos=0;blockLen;outputLen;canXOF=!1;constructor(t,n,r){
it(t),it(n),this.blockLen=t,this.outputLen=n,this.buffer=new Uint8Array(t),this.words=r||Uint32Array,this.buffer32=new this.
words(this.buffer.buffer,0,t>>>2)}update(t){jt(this),rt(t);let{blockLen:n,buffer:r,buffer32:o}=this,s=t.length,i=t.byteOffset,
c=t.buffer;for(let f=0;f<s;){this.pos===n&&(fe(o),this.compress(o,0,!1),fe(o),this.pos=0);let l=Math.min(n-this.pos,s-f),
d=i+f;if(re&&l===n&&!(d%4)&&f+l<s){let h=new this.words(c,d,Math.floor((s-f)/4));for(let p=0;f+n<s;p+=o.length,f+=n)this.
length+=n,this.compress(h,p,!1);continue}r.set(f===0&&l===s?t:t.subarray(f,f+l),this.pos),this.pos+=l,this.length+=l,f+=
l}return this}digestInto(t){if(jt(this),ee(t,this),t.byteOffset&3)throw new RangeError('"output" expected 4-byte aligned\
 byteOffset, got '+t.byteOffset);let{pos:n,buffer32:r}=this;this.finished=!0,this.buffer.fill(0,n),fe(r),this.compress(r,
0,!0),fe(r);let o=this.get(),s=t===this.buffer?r:ne(t),i=Math.floor(this.outputLen/4);for(let d=0;d<i;d++)s[d]=oe(o[d]);
let c=this.outputLen%4;if(!c)return;let f=i*4,l=o[i];for(let d=0;d<c;d++)t[f+d]=l>>>8*d}digest(){let{buffer:t,outputLen:n}=this;
this.digestInto(t);let r=t.slice(0,n);return this.destroy(),r}_cloneInto(t){let{buffer:n,length:r,finished:o,destroyed:s,
outputLen:i,pos:c}=this;return t||=new this.constructor({dkLen:i}),this.S&&t.S.set(this.S),t.buffer.set(n),t.destroyed=s,
t.finished=o,t.length=r,t.pos=c,t.outputLen=i,t}clone(){return this._cloneInto()}},De=class extends Me{S=J.slice();constructor(t={}){
t=Wn({},t,"opts",jo);let n=t.dkLen===void 0?64:t.dkLen;super(128,n,Int32Array),Io(n,t,64,16,16);let{key:r,personalization:o,
salt:s}=t,i=0;r!==void 0&&(rt(r,void 0,"key"),i=r.length);let c=this.S;if(c[0]^=this.outputLen|i<<8|65536|1<<24,s!==void 0){
let f=ne(Ue(s));for(let l=0;l<4;l++)c[8+l]^=oe(f[l])}if(o!==void 0){let f=ne(Ue(o));for(let l=0;l<4;l++)c[12+l]^=oe(f[l])}
if(r!==void 0){let f=new Uint8Array(this.blockLen);f.set(r),this.update(f),gt(f)}}get(){return this.S}compress(t,n,r){let o=this.
length,s=this.S,i=s[0],c=s[1],f=s[2],l=s[3],d=s[4],h=s[5],p=s[6],T=s[7],O=s[8],I=s[9],E=s[10],P=s[11],F=s[12],A=s[13],y=s[14],
w=s[15],b=J[0],k=J[1],v=J[2],L=J[3],R=J[4],j=J[5],N=J[6],U=J[7],$=J[8]^(o|0),q=J[9]^(o/4294967296|0),m=J[10],x=J[11],B=r?
~J[12]:J[12],S=r?~J[13]:J[13],M=J[14],C=J[15],u=0,a=0,g=0,V=Ro;for(let Y=0;Y<192;Y+=16)g=V[Y],a=i+O|0,u=+(a>>>0<i>>>0),i=
a+t[n+g]|0,u=u+ +(i>>>0<a>>>0)|0,c=((c+I|0)+t[n+g+1]|0)+u|0,u=q^c,a=$^i,q=a,$=u,a=b+$|0,k=(k+q|0)+ +(a>>>0<b>>>0)|0,b=a,
u=I^k,a=O^b,I=u>>>24|a<<8,O=u<<8|a>>>24,g=V[Y+1],a=i+O|0,u=+(a>>>0<i>>>0),i=a+t[n+g]|0,u=u+ +(i>>>0<a>>>0)|0,c=((c+I|0)+
t[n+g+1]|0)+u|0,u=q^c,a=$^i,q=u>>>16|a<<16,$=u<<16|a>>>16,a=b+$|0,k=(k+q|0)+ +(a>>>0<b>>>0)|0,b=a,u=I^k,a=O^b,I=u<<1|a>>>
31,O=u>>>31|a<<1,g=V[Y+2],a=f+E|0,u=+(a>>>0<f>>>0),f=a+t[n+g]|0,u=u+ +(f>>>0<a>>>0)|0,l=((l+P|0)+t[n+g+1]|0)+u|0,u=x^l,a=
m^f,x=a,m=u,a=v+m|0,L=(L+x|0)+ +(a>>>0<v>>>0)|0,v=a,u=P^L,a=E^v,P=u>>>24|a<<8,E=u<<8|a>>>24,g=V[Y+3],a=f+E|0,u=+(a>>>0<f>>>
0),f=a+t[n+g]|0,u=u+ +(f>>>0<a>>>0)|0,l=((l+P|0)+t[n+g+1]|0)+u|0,u=x^l,a=m^f,x=u>>>16|a<<16,m=u<<16|a>>>16,a=v+m|0,L=(L+
x|0)+ +(a>>>0<v>>>0)|0,v=a,u=P^L,a=E^v,P=u<<1|a>>>31,E=u>>>31|a<<1,g=V[Y+4],a=d+F|0,u=+(a>>>0<d>>>0),d=a+t[n+g]|0,u=u+ +(d>>>
0<a>>>0)|0,h=((h+A|0)+t[n+g+1]|0)+u|0,u=S^h,a=B^d,S=a,B=u,a=R+B|0,j=(j+S|0)+ +(a>>>0<R>>>0)|0,R=a,u=A^j,a=F^R,A=u>>>24|a<<
8,F=u<<8|a>>>24,g=V[Y+5],a=d+F|0,u=+(a>>>0<d>>>0),d=a+t[n+g]|0,u=u+ +(d>>>0<a>>>0)|0,h=((h+A|0)+t[n+g+1]|0)+u|0,u=S^h,a=
B^d,S=u>>>16|a<<16,B=u<<16|a>>>16,a=R+B|0,j=(j+S|0)+ +(a>>>0<R>>>0)|0,R=a,u=A^j,a=F^R,A=u<<1|a>>>31,F=u>>>31|a<<1,g=V[Y+
6],a=p+y|0,u=+(a>>>0<p>>>0),p=a+t[n+g]|0,u=u+ +(p>>>0<a>>>0)|0,T=((T+w|0)+t[n+g+1]|0)+u|0,u=C^T,a=M^p,C=a,M=u,a=N+M|0,U=
(U+C|0)+ +(a>>>0<N>>>0)|0,N=a,u=w^U,a=y^N,w=u>>>24|a<<8,y=u<<8|a>>>24,g=V[Y+7],a=p+y|0,u=+(a>>>0<p>>>0),p=a+t[n+g]|0,u=u+
+(p>>>0<a>>>0)|0,T=((T+w|0)+t[n+g+1]|0)+u|0,u=C^T,a=M^p,C=u>>>16|a<<16,M=u<<16|a>>>16,a=N+M|0,U=(U+C|0)+ +(a>>>0<N>>>0)|
0,N=a,u=w^U,a=y^N,w=u<<1|a>>>31,y=u>>>31|a<<1,g=V[Y+8],a=i+E|0,u=+(a>>>0<i>>>0),i=a+t[n+g]|0,u=u+ +(i>>>0<a>>>0)|0,c=((c+
P|0)+t[n+g+1]|0)+u|0,u=C^c,a=M^i,C=a,M=u,a=R+M|0,j=(j+C|0)+ +(a>>>0<R>>>0)|0,R=a,u=P^j,a=E^R,P=u>>>24|a<<8,E=u<<8|a>>>24,
g=V[Y+9],a=i+E|0,u=+(a>>>0<i>>>0),i=a+t[n+g]|0,u=u+ +(i>>>0<a>>>0)|0,c=((c+P|0)+t[n+g+1]|0)+u|0,u=C^c,a=M^i,C=u>>>16|a<<
16,M=u<<16|a>>>16,a=R+M|0,j=(j+C|0)+ +(a>>>0<R>>>0)|0,R=a,u=P^j,a=E^R,P=u<<1|a>>>31,E=u>>>31|a<<1,g=V[Y+10],a=f+F|0,u=+(a>>>
0<f>>>0),f=a+t[n+g]|0,u=u+ +(f>>>0<a>>>0)|0,l=((l+A|0)+t[n+g+1]|0)+u|0,u=q^l,a=$^f,q=a,$=u,a=N+$|0,U=(U+q|0)+ +(a>>>0<N>>>
0)|0,N=a,u=A^U,a=F^N,A=u>>>24|a<<8,F=u<<8|a>>>24,g=V[Y+11],a=f+F|0,u=+(a>>>0<f>>>0),f=a+t[n+g]|0,u=u+ +(f>>>0<a>>>0)|0,l=
((l+A|0)+t[n+g+1]|0)+u|0,u=q^l,a=$^f,q=u>>>16|a<<16,$=u<<16|a>>>16,a=N+$|0,U=(U+q|0)+ +(a>>>0<N>>>0)|0,N=a,u=A^U,a=F^N,A=
u<<1|a>>>31,F=u>>>31|a<<1,g=V[Y+12],a=d+y|0,u=+(a>>>0<d>>>0),d=a+t[n+g]|0,u=u+ +(d>>>0<a>>>0)|0,h=((h+w|0)+t[n+g+1]|0)+u|
0,u=x^h,a=m^d,x=a,m=u,a=b+m|0,k=(k+x|0)+ +(a>>>0<b>>>0)|0,b=a,u=w^k,a=y^b,w=u>>>24|a<<8,y=u<<8|a>>>24,g=V[Y+13],a=d+y|0,
u=+(a>>>0<d>>>0),d=a+t[n+g]|0,u=u+ +(d>>>0<a>>>0)|0,h=((h+w|0)+t[n+g+1]|0)+u|0,u=x^h,a=m^d,x=u>>>16|a<<16,m=u<<16|a>>>16,
a=b+m|0,k=(k+x|0)+ +(a>>>0<b>>>0)|0,b=a,u=w^k,a=y^b,w=u<<1|a>>>31,y=u>>>31|a<<1,g=V[Y+14],a=p+O|0,u=+(a>>>0<p>>>0),p=a+t[n+
g]|0,u=u+ +(p>>>0<a>>>0)|0,T=((T+I|0)+t[n+g+1]|0)+u|0,u=S^T,a=B^p,S=a,B=u,a=v+B|0,L=(L+S|0)+ +(a>>>0<v>>>0)|0,v=a,u=I^L,
a=O^v,I=u>>>24|a<<8,O=u<<8|a>>>24,g=V[Y+15],a=p+O|0,u=+(a>>>0<p>>>0),p=a+t[n+g]|0,u=u+ +(p>>>0<a>>>0)|0,T=((T+I|0)+t[n+g+
1]|0)+u|0,u=S^T,a=B^p,S=u>>>16|a<<16,B=u<<16|a>>>16,a=v+B|0,L=(L+S|0)+ +(a>>>0<v>>>0)|0,v=a,u=I^L,a=O^v,I=u<<1|a>>>31,O=
u>>>31|a<<1;s[0]^=i^b,s[1]^=c^k,s[2]^=f^v,s[3]^=l^L,s[4]^=d^R,s[5]^=h^j,s[6]^=p^N,s[7]^=T^U,s[8]^=O^$,s[9]^=I^q,s[10]^=E^
m,s[11]^=P^x,s[12]^=F^B,s[13]^=A^S,s[14]^=y^M,s[15]^=w^C}destroy(){this.destroyed=!0,gt(this.buffer32,this.S)}},zn=ae(e=>new De(
e));function _o(e,t,n){e[t]=n>>>24,e[t+1]=n>>>16,e[t+2]=n>>>8,e[t+3]=n}var Xn=(()=>{let e=new Uint32Array(160),t=BigInt,n=t(2),r=t(3),o=t(2**32);for(let s=2,i=0;i<160;s++){let c=2;for(;s%c;)c++;
if(c<s)continue;let f=t(s)<<t(192),l=t(Math.ceil(Math.cbrt(s)*2**40))<<t(24),d;do d=l,l=(n*d+f/(d*d))/r;while(l<d);e[i++]=
Number(d/o),e[i++]=Number(d%o)}return e})(),ue=new Uint32Array(16),de=new Uint32Array(16),vo=new Int32Array(16),Ce=!1;function Qn(e,t,n){
let r=e[0]|0,o=e[1]|0,s=e[2]|0,i=e[3]|0,c=e[4]|0,f=e[5]|0,l=e[6]|0,d=e[7]|0,h=e[8]|0,p=e[9]|0,T=e[10]|0,O=e[11]|0,I=e[12]|
0,E=e[13]|0,P=e[14]|0,F=e[15]|0;for(let y=0;y<80;y++){let w=y&15;if(y>=16){let m=t[w+1&15],x=n[w+1&15],B=t[w+14&15],S=n[w+
14&15],M=m>>>1^x<<31^m>>>8^x<<24^m>>>7,C=m<<31^x>>>1^m<<24^x>>>8^m<<25^x>>>7,u=B>>>19^S<<13^B<<3^S>>>29^B>>>6,a=B<<13^S>>>
19^B>>>29^S<<3^B<<26^S>>>6,g=n[w+9&15]+n[w]+(C>>>0)+(a>>>0);t[w]=t[w+9&15]+t[w]+M+u+(g/2**32|0),n[w]=g}let b=h>>>14^p<<18^
h>>>18^p<<14^h<<23^p>>>9,k=h<<18^p>>>14^h<<14^p>>>18^h>>>9^p<<23,v=(F>>>0)+Xn[2*y+1]+n[w]+((E^p&(O^E))>>>0)+(k>>>0),L=P+
Xn[2*y]+t[w]+(I^h&(T^I))+b,R=r>>>28^o<<4^r<<30^o>>>2^r<<25^o>>>7,j=r<<4^o>>>28^r>>>2^o<<30^r>>>7^o<<25,N=r&s^c&(r^s),U=o&
i^f&(o^i);P=I,F=E,I=T,E=O,T=h,O=p;let $=(d>>>0)+v;h=l+L+($/2**32|0)|0,p=$|0,l=c,d=f,c=s,f=i,s=r,i=o;let q=v+(j>>>0)+(U>>>
0);r=L+R+N+(q/2**32|0)|0,o=q|0}let A=(e[1]>>>0)+(o>>>0);e[0]+=r+(A/2**32|0),e[1]=A,A=(e[3]>>>0)+(i>>>0),e[2]+=s+(A/2**32|
0),e[3]=A,A=(e[5]>>>0)+(f>>>0),e[4]+=c+(A/2**32|0),e[5]=A,A=(e[7]>>>0)+(d>>>0),e[6]+=l+(A/2**32|0),e[7]=A,A=(e[9]>>>0)+(p>>>
0),e[8]+=h+(A/2**32|0),e[9]=A,A=(e[11]>>>0)+(O>>>0),e[10]+=T+(A/2**32|0),e[11]=A,A=(e[13]>>>0)+(E>>>0),e[12]+=I+(A/2**32|
0),e[13]=A,A=(e[15]>>>0)+(F>>>0),e[14]+=P+(A/2**32|0),e[15]=A}function Kn(e,t,n){if(n+4<=t)return e[n]<<24|e[n+1]<<16|e[n+
2]<<8|e[n+3];let r=0;for(let o=0;o<4&&n+o<=t;o++)r|=(n+o<t?e[n+o]:128)<<24-8*o;return r}function No(e,t,n,r,o,s,i){o.set(
n);let c=t<112?128:256;for(let l=0;l<c;l+=128){for(let d=0;d<16;d++)s[d]=Kn(e,t,l+d*8),i[d]=Kn(e,t,l+d*8+4);l+128===c&&(i[15]=
t*8),Qn(o,s,i)}let f=new Uint8Array(r);for(let l=0;l<r;l+=4)_o(f,l,o[l>>>2]);return f}function ko(e,t,n,r){let o=!Ce,s=o?
vo:new Int32Array(16),i=o?ue:new Uint32Array(16),c=o?de:new Uint32Array(16);o&&(Ce=!0);try{return No(e,t,n,r,s,i,c)}finally{
gt(s,i,c),o&&(Ce=!1)}}function Lo(e,t){let n=e.outputLen;return Fe(e,239,(r,o)=>ko(r,o,t,n))}var He=class extends ce{S;constructor(t,n){
super(128,t,16,!1),this.S=new Int32Array(n)}get(){return this.S}_cloneInto(t){return(t||=new this.constructor).S.set(this.
S),this._cloneIntoMeta(t)}process(t,n){for(let r=0;r<16;r++,n+=8)ue[r]=t.getUint32(n),de[r]=t.getUint32(n+4);Qn(this.S,ue,
de)}roundClean(){gt(ue,de)}destroy(){this.destroyed=!0,gt(this.buffer,this.S)}},We=class extends He{constructor(){super(
64,qe)}};var Ge=Lo(ae(()=>new We,Vn(3)),qe);function le(...e){return zn(Tt(e),{dkLen:32})}var xt=0,Jn=1;function tr(e){let t=e.getKeyScheme();if(t!=="ED25519")throw new TypeError(`The ledger accepts only Ed2551\
9 keys, not ${t}.`);return Bn(le(Uint8Array.of(xt),e.getPublicKey().toRawBytes()))}var he=64,ht=class{#e=new St;#t=0;#n=0;#o=0;#s=0n;get staked(){return this.#s}reserveSpace(t,n){return this.#r(10).u64(t).
u32(n),this.#n++}registerBlob(t,n,r,o,s){return this.#r(20,t).blobId(n).fixed(r).u64(o).u8(Jn).bool(s),this.#n++}extendBlob(t,n){
this.#r(22,t).u32(n),this.#o++}deleteBlob(t){this.#r(24,t)}burnBlob(t){this.#r(25,t)}setAttribute(t,n,r){this.#r(29,t).string(
n).string(r)}shareBlob(t){return this.#r(32,t),this.#n++}fundSharedBlob(t,n){this.#r(33,t).u64(n)}stake(t,n){return this.#r(
90,t).u64(n),this.#s+=n,this.#n++}requestWithdrawal(t){this.#r(91,t)}withdrawStake(t){this.#r(92,t)}voteWithStake(t,n,r){
this.#r(119,t).objectId(n).bool(r)}toBytes({networkId:t,sender:n,nonce:r,expiryEpoch:o,maxFee:s,salt:i}){let c=s!==void 0&&
this.#o===this.#t,f=i!==void 0&&this.#t<he&&!c,l=new St().u8(s===void 0?1:2);return l.objectId(t).objectId(n).u64(r).u32(
o),l.uleb(this.#t+Number(f)).fixed(this.#e.toBytes()),f&&l.uleb(115).fixed(i),(s===void 0?l:l.u64(s)).toBytes()}async sign(t,n){
let r=this.toBytes(t),o=le(Yt("walrus-cloud/tx/1"),r),s=await n.sign(o);if(s.length!==64)throw new TypeError(`The signer\
 returned ${s.length} bytes, but an Ed25519 signature has 64.`);let i=new St().fixed(r).u8(xt).fixed(s).fixed(n.getPublicKey().
toRawBytes()).toBytes();return{digest:o,bytes:i}}#r(t,n){this.#t++;let r=this.#e.uleb(t);return n===void 0?r:typeof n=="\
string"?r.u8(0).objectId(n):r.u8(1).u16(n)}};var Uo=10000000n;function er(e){let[,t,n=""]=/^(\d{1,10})(?:\.(\d{1,9}))?$/.exec(e.trim())??[];return t===void 0?void 0:
BigInt(t+n.padEnd(9,"0"))}function Rt(e){let t=(e%Ot).toString().padStart(9,"0").replace(/0+$/,"");return`${e/Ot}${t&&`.${t}`}`}
function ft(e){return e<Uo?`${e.toLocaleString("en-US")} FROST`:`${Rt(e)} WAL`}var Po=_({activation:H(K),leaves:H(K),payout:H(X)}),$o=_({reason:H(z),cost:_({storage:X,write:X,other:X}),events:nt(_({fields:Po}))});
async function pe(e,t,n){let r={"Content-Type":"application/octet-stream",Accept:"application/json"};return(await e.send(
`v1/ledger/${t}`,{method:"POST",headers:r,body:n})).json($o)}function ye({events:e},t){return e.map(n=>n.fields[t]).find(
n=>n!==void 0)}var tt=class extends Error{},Ve="This proposal is closed. Voting ends with the epoch in which a change was proposed.",Ye="\
A stake must be at least 1 WAL.",Ze="This wallet does not have enough WAL.",Fo=new Map([["EStakeBelowThreshold",Ye],["EI\
nsufficientBalance",Ze],["EPoolIsNotActive","This node no longer accepts stake."],["EObjectNotFound","This stake or file\
 no longer exists."],["ENotOwner","This stake or file belongs to another account."],["ENotStaked","The withdrawal of thi\
s stake has been requested already."],["EWithdrawDirectly","This stake needs no request. It can be withdrawn at once."],
["ENotWithdrawing","This stake has become active, so its withdrawal must be requested first."],["EWithdrawEpochNotReache\
d","This stake cannot be withdrawn yet."],["EDuplicateVote","These stakes have voted on this proposal already."],["EStak\
eNotActive","Only a stake that is active in this epoch can vote."],["EInvalidEpochsAhead","The network does not store fi\
les for that long. Try fewer epochs."],["EStorageExceeded","The network does not have enough free space."],["EResourceBo\
unds","This file has expired."],["ENotCertified","The nodes have not confirmed that they hold this file."],["EBlobNotDel\
etable","This file was stored as permanent."],["EFeeTooLow","The fee has risen above the limit that you confirmed. Try a\
gain."],["EWrongNonce","Another transaction of this wallet came first, so this one has no effect. Try again."],["EExpire\
dTransaction","The transaction is too old to be sent. Check below whether it took effect before you repeat it."],["EWron\
gNetwork","The transaction was signed for another network, so it has no effect here."]]);function It(e,t){return t&&e===
"EObjectNotFound"?Ve:Fo.get(e)??`The ledger refuses this, for the reason ${e}.`}function ze(e){return e instanceof Z&&e.
code==="Refused"&&/^E[A-Z][a-z]/.test(e.reason??"")?e.reason:void 0}function Xe(e){let t=ze(e);return t!==void 0?It(t,!1):
e instanceof Z&&e.isTransient?"The gateway cannot be reached from this browser. Try again later.":e instanceof Error?e.message:
String(e)}function pt(e){return e.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,t=>`\\u${t.charCodeAt(0).toString(16).
padStart(4,"0")}`)}function nr(e){return/^[\w./:-]+$/.test(e)?e:`'${pt(e).replaceAll("'","'\\''")}'`}function Ke(e){return`${e.
slice(0,6)}\u2026${e.slice(-4)}`}var qo=new Map([["stake",Mo],["request",Do],["withdraw",Co],["vote",Ho],["extend",Wo],["delete",Go]]);function rr(e,t){let n=qo.
get(e);if(!n)throw new TypeError(`The wallet has no action ${JSON.stringify(e)}.`);return n(t)}async function Mo({gateway:e,
fields:t}){let n=er(t.get("amount")??"");if(n===void 0)throw new tt("Enter an amount of WAL, such as 100 or 1.5.");if(n<
Ot)throw new tt(Ye);let r=(await Jt(e)).find(({id:f})=>f===t.get("node"));if(!r)throw new tt("Choose a node.");let o=new ht;
o.stake(r.id,n);let s=(await Ln(e,r.id)).map(f=>`Warning: ${pt(f)} `),i=/^[A-Za-z][\w.-]*$/.test(r.name),c=`${ft(n)} wit\
h ${i?r.name:`\u201C${pt(r.name)}\u201D (${Ke(r.id)})`}`;return{title:`Stake ${c}?`,transaction:o,amount:n,command:["sta\
ke","--node",i?r.name:r.id,"--amount",Rt(n)],done:`You have staked ${c}.`,describe:f=>`${s.join("")}The stake with node ${Ke(
r.id)} earns and votes from epoch ${ye(f,"activation")}. Once it is active, a withdrawal takes up to two epochs.`}}async function or({
gateway:e,owner:t,fields:n}){let r=(await ve(e,t,0)).find(({id:o})=>o===n.get("stake"));if(!r)throw new tt("This wallet \
no longer has this stake.");return{...r,subject:`${ft(r.principal)} with ${pt(r.nodeName)}`}}async function Do(e){let{id:t,
node:n,subject:r}=await or(e),o=new ht;return o.requestWithdrawal(t),{title:`Request the withdrawal of ${r}?`,transaction:o,
command:["request-withdraw-stake",n,t],done:`You have requested the withdrawal of ${r}.`,describe:s=>`The stake stays wi\
th its node until epoch ${ye(s,"leaves")} begins. You can then withdraw it with its rewards. A request cannot be taken b\
ack.`}}async function Co(e){let{id:t,subject:n}=await or(e),r=new ht;return r.withdrawStake(t),{title:`Withdraw the stak\
e of ${n}?`,transaction:r,command:["withdraw-stake",t],done:`You have withdrawn the stake of ${n}.`,describe:o=>`The wal\
let receives ${ft(ye(o,"payout")??0n)}.`}}async function Ho({gateway:e,owner:t,fields:n}){let r=(await kn(e,0)).find(({id:d})=>d===
n.get("proposal"));if(!r)throw new tt(Ve);let o=(await ve(e,t,0)).filter(d=>Nn(d,r.id));if(o.length===0)throw new tt("Th\
is wallet has no active stake that has not voted on this proposal.");let s=o.slice(0,he),i=n.get("side")==="for"?"for":"\
against",c=new ht;for(let d of s)c.voteWithStake(d.id,r.id,i==="for");let f=ft(s.reduce((d,h)=>d+h.principal,0n)),l=o.length>
s.length?` One transaction holds ${he} stakes, so vote again with the others.`:"";return{title:`Vote ${i} \u201C${pt(r.title)}\
\u201D?`,transaction:c,isVote:!0,command:["vote",r.id,`--${i}`],done:`You have voted ${i} with ${f}.${l}`,describe:()=>`${pt(
r.details)} Your ${f} count ${i} it, whatever their nodes vote. A vote is final.${l}`}}async function Wo({gateway:e,fields:t}){
let n=t.get("epochs")?.trim()??"";if(!/^[1-9]\d{0,5}$/.test(n))throw new tt("Enter a whole number of epochs.");let r=Re(
t.get("object")??""),{blobId:o,storage:s}=await ke(e,r,void 0),i=new ht;i.extendBlob(r,Number(n));let c=s.endEpoch+Number(
n);return{title:`Extend this file by ${n} ${n==="1"?"epoch":"epochs"}?`,transaction:i,command:["extend","--blob-obj-id",
r,"--epochs-extended",n],done:`The file is now stored until epoch ${c} begins.`,describe:()=>`Blob ${o} then expires whe\
n epoch ${c} begins, instead of epoch ${s.endEpoch}.`}}async function Go({gateway:e,fields:t}){let n=Re(t.get("object")??
""),{blobId:r}=await ke(e,n,void 0),o=new ht;return o.deleteBlob(n),{title:"Delete this file?",transaction:o,command:["d\
elete","--object-ids",n],done:"You have deleted the file.",describe:()=>`Your copy of blob ${r} is deleted, and nothing \
is refunded. Copies that others have stored stay readable.`}}var me=class{closed;#e=D("h2",{id:"wallet-question"},"One moment");#t=D("div",{});#n=D("p",{role:"status"});#o=Bt("Cance\
l",()=>this.#r.close());#s=D("div",{className:"buttons"},this.#o);#r=D("dialog",{className:"wallet"},this.#e,this.#t,this.#n,
this.#s);constructor(){this.#r.setAttribute("aria-labelledby",this.#e.id),this.closed=new Promise(t=>this.#r.addEventListener(
"close",()=>t())).then(()=>this.#r.remove()),document.body.append(this.#r),this.#r.showModal(),this.#o.focus()}ask(t,{effect:n,
costs:r},o){let s=r.map(([f,l])=>D("div",{},D("dt",{},f),D("dd",{},l))),i=D("button",{type:"button",className:"link",title:"\
Copy the command"},"Copy");i.dataset.copy=o,this.#e.textContent=t,this.#t.replaceChildren(D("p",{id:"wallet-effect"},n),
D("dl",{className:"facts"},...s),D("p",{className:"quiet"},"The same with the command:",i),D("pre",{},o)),this.#r.setAttribute(
"aria-describedby","wallet-effect");let c=new Promise(f=>{let d=Bt("Confirm",({detail:h})=>{h>1||(d.disabled=!0,this.#o.
textContent="Close",this.#o.focus(),f(!0))},"button filled");this.#s.append(d)});return Promise.race([c,this.closed.then(
()=>!1)])}showProgress(t){this.#n.textContent=t}showOutcome({isDone:t,text:n}){this.#e.textContent=t===void 0?"Outcome u\
nknown":t?"Done":"Not done",this.#t.replaceChildren(),this.#r.removeAttribute("aria-describedby"),this.#n.textContent=n,
this.#o.textContent="Close",this.#s.querySelector(".filled")?.remove()}};function be(e,t,n=()=>{}){if(!Array.isArray(e))throw new TypeError(`"${t}" expected array, got type=${typeof e}`);for(let r=0;r<
e.length;r++)n(e[r],`${t}[${r}]`);return e}var ot=(e,t,n)=>rt(e,t,n),_t=it;function mt(e,t="object"){if(e===null||typeof e!="object"||Array.isArray(e)||ArrayBuffer.isView(e)||Object.prototype.toString.
call(e)!=="[object Object]")throw new TypeError(t==="object"?"expected valid options object":`"${t}" expected object, go\
t type=${typeof e}`);return e}var sr=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function W(e,t){let n=e;if(sr(n,t))
return e[t];if(t in n){for(let r=Object.getPrototypeOf(n);r!==null;r=Object.getPrototypeOf(r))if(sr(r,t)){if(r===Object.
prototype)return;throw new TypeError(`param "${String(t)}" is invalid: expected own property`)}}}function Et(e,t){if(typeof e!=
"function")throw new TypeError(`"${t}" is invalid: expected function, got ${typeof e}`);return e}var ar=se,Qe=(...e)=>$e(
...e),cr=e=>ie(e),qt=te,Je=e=>Gn(e),we=BigInt(0),ir=BigInt(1),Vo=e=>e?`"${e}" `:"";function ct(e,t=""){if(typeof e!="boo\
lean")throw new TypeError(Vo(t)+"expected boolean, got type="+typeof e);return e}function Yo(e){if(typeof e=="bigint"){if(!wt(
e))throw new RangeError("positive bigint expected, got "+e)}else _t(e);return e}function Mt(e,t=""){if(typeof e!="number"){
let n=t&&`"${t}" `;throw new TypeError(n+"expected number, got type="+typeof e)}if(!Number.isSafeInteger(e)){let n=t&&`"${t}\
" `;throw new RangeError(n+"expected safe integer, got "+e)}}function fr(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);return e===""?we:BigInt("\
0x"+e)}function ge(e){return fr(se(e))}function vt(e){return fr(se(bt(rt(e)).reverse()))}function tn(e,t){if(it(t),t===0)
throw new Error("zero output length is invalid");e=Yo(e);let n=t*2,r=e.toString(16);if(r.length>n)throw new RangeError("\
number is too large");return ie(r.padStart(n,"0"))}function ur(e,t){return tn(e,t).reverse()}function bt(e){return Uint8Array.from(ot(e))}function wt(e){return typeof e=="bigint"&&we<=e}function en(e,t,n){return wt(e)&&wt(t)&&wt(n)&&t<=e&&e<n}function nn(e,t,n,r){
if(!en(t,n,r))throw new RangeError("expected valid "+e+": "+n+" <= n < "+r+", got "+t)}function rn(e){if(e<we)throw new Error(
"expected non-negative bigint, got "+e);return e===we?0:e.toString(2).length}var dr=e=>(_t(e,"n"),(ir<<BigInt(e))-ir);function dt(e,t={},n={},r="object"){mt(e,r),mt(t,"fields"),mt(n,"optFields");function o(i,c,f){let l=r==="object"?`param\
 "${String(i)}"`:`"${r}.${String(i)}"`,d;if(!f&&c==="function")d=e[i];else try{d=W(e,i)}catch{throw new TypeError(`${l} \
is invalid: expected own property`)}if(f&&d===void 0)return;let h=typeof d;if(h!==c||d===null)throw new TypeError(`${l} \
is invalid: expected ${c}, got ${h}`)}let s=(i,c)=>Object.entries(i).forEach(([f,l])=>o(f,l,c));s(t,!1),s(n,!0)}var et=BigInt(0),G=BigInt(1),At=BigInt(2),pr=BigInt(3),on=BigInt(4),yr=BigInt(5),Zo=BigInt(7),mr=BigInt(8),zo=BigInt(9),
Xo=BigInt(15),wr=BigInt(16),Ko=BigInt("0x10000000000000000");function Q(e,t){if(t<=et)throw new Error("mod: expected pos\
itive modulus, got "+t);let n=e%t;return n>=et?n:t+n}function Qo(e,t,n){if(n<=G)throw new Error("pow: expected modulus >\
 1, got "+n);if(typeof t!="bigint")throw new TypeError("invalid exponent: expected bigint, got "+typeof t);if(t<et)throw new Error(
"invalid exponent, negatives unsupported");if(t===et)return G;if(t===G)return e;let r=e%n;if(r<et&&(r+=n),t<Ko){let c=G;
for(;t>et;)t&G&&(c=c*r%n),r=r*r%n,t>>=G;return c}let o=[];for(;t>et;)o.push(Number(t&Xo)),t>>=on;let s=new Array(16);s[0]=
G,s[1]=r;for(let c=2;c<16;c++)s[c]=s[c-1]*r%n;let i=s[o[o.length-1]];for(let c=o.length-2;c>=0;c--){i=i*i%n,i=i*i%n,i=i*
i%n,i=i*i%n;let f=o[c];f!==0&&(i=i*s[f]%n)}return i}function ut(e,t,n){if(n<=G)throw new Error("pow2: expected modulus >\
 1, got "+n);if(t<et)throw new Error("pow2: expected non-negative exponent, got "+t);let r=e;for(;t-- >et;)r*=r,r%=n;return r}
function lr(e,t){if(e===et)throw new Error("invert: expected non-zero number");if(t<=G)throw new Error("invert: expected\
 modulus > 1, got "+t);let n=Q(e,t),r=t,o=et,s=G;for(;n!==et;){let c=r/n,f=r-n*c,l=o-s*c;r=n,n=f,o=s,s=l}if(r!==G)throw new Error(
"invert: does not exist");return Q(o,t)}function sn(e,t,n){let r=e;if(!r.eql(r.sqr(t),n))throw new Error("Cannot find square root")}function an(e,t){if((e&G)===
et)throw new Error(t+": expected odd modulus, got "+e)}function br(e,t){let n=e,r=(n.ORDER+G)/on,o=n.pow(t,r);return sn(
n,o,t),o}function Jo(e,t){let n=e,r=(n.ORDER-yr)/mr,o=n.mul(t,At),s=n.pow(o,r),i=n.mul(t,s),c=n.mul(n.mul(i,At),s),f=n.mul(
i,n.sub(c,n.ONE));return sn(n,f,t),f}function ts(e){let t=Ae(e),n=gr(e),r=n(t,t.neg(t.ONE)),o=n(t,r),s=n(t,t.neg(r)),i=(e+
Zo)/wr;return((c,f)=>{let l=c,d=l.pow(f,i),h=l.mul(d,r),p=l.mul(d,o),T=l.mul(d,s),O=l.eql(l.sqr(h),f),I=l.eql(l.sqr(p),f);
d=l.cmov(d,h,O),h=l.cmov(T,p,I);let E=l.eql(l.sqr(h),f),P=l.cmov(d,h,E);return sn(l,P,f),P})}function gr(e){if(e<pr)throw new Error(
"sqrt is not defined for small field");an(e,"tonelliShanks");let t=e-G,n=0;for(;t%At===et;)t/=At,n++;let r=At,o=Ae(e);for(;Dt(
o,r)===1;)if(r++>1e3)throw new Error("Cannot find square root: probably non-prime P");if(n===1)return br;let s=o.pow(r,t),
i=(t+G)/At;return function(f,l){let d=f;if(d.is0(l))return l;if(Dt(d,l)!==1)throw new Error("Cannot find square root");let h=n,
p=d.mul(d.ONE,s),T=d.pow(l,t),O=d.pow(l,i);for(;!d.eql(T,d.ONE);){if(d.is0(T))throw new Error("Cannot find square root: \
probably non-prime P");let I=1,E=d.sqr(T);for(;!d.eql(E,d.ONE);)if(I++,E=d.sqr(E),I===h)throw new Error("Cannot find squ\
are root");let P=G<<BigInt(h-I-1),F=d.pow(p,P);h=I,p=d.sqr(F),T=d.mul(T,p),O=d.mul(O,F)}return O}}function es(e){return an(
e,"Fp.sqrt"),e%on===pr?br:e%mr===yr?Jo:e%wr===zo?ts(e):gr(e)}var xr=(e,t)=>(Q(e,t)&G)===G,ns=["create","isValid","is0","\
neg","inv","sqrt","sqr","eql","add","sub","mul","pow","div","addN","subN","mulN","sqrN"];function Nt(e){if(mt(e,"field"),
typeof e.ORDER!="bigint")throw new TypeError('param "ORDER" is invalid: expected bigint, got '+typeof e.ORDER);Mt(e.BYTES,
"BYTES"),Mt(e.BITS,"BITS");for(let t of ns)Et(e[t],"field."+t);if(e.BYTES<1||e.BITS<1)throw new Error("invalid field: ex\
pected BYTES/BITS > 0");if(e.ORDER<=G)throw new Error("invalid field: expected ORDER > 1, got "+e.ORDER);return e}function Ee(e,t,n=!1){Nt(e),be(t,"nums"),ct(n,"passZero");let r=e,o=new Array(t.length).fill(n?r.ZERO:void 0),s=t.reduce(
(c,f,l)=>r.is0(f)?c:(o[l]=c,r.mul(c,f)),r.ONE),i=r.inv(s);return t.reduceRight((c,f,l)=>r.is0(f)?c:(o[l]=r.mul(c,o[l]),r.
mul(c,f)),i),o}function Dt(e,t){Nt(e);let n=e;an(n.ORDER,"FpLegendre");let r=(n.ORDER-G)/At,o=n.pow(t,r),s=n.eql(o,n.ONE),i=n.eql(o,n.ZERO),
c=n.eql(o,n.neg(n.ONE));if(!s&&!i&&!c)throw new Error("invalid Legendre symbol result");return s?1:i?0:-1}function rs(e,t){if(t!==void 0&&_t(t),e<=et)throw new Error("invalid n length: expected positive n, got "+e);if(t!==void 0&&
t<1)throw new Error("invalid n length: expected positive bit length, got "+t);let n=rn(e);if(t!==void 0&&t<n)throw new Error(
`invalid n length: expected nBitLength (${t}) >= bitLen(n) (${n})`);let r=t!==void 0?t:n,o=Math.ceil(r/8);return{nBitLength:r,
nByteLength:o}}var hr=new WeakMap,xe=class{ORDER;BITS;BYTES;isLE;ZERO=et;ONE=G;_lengths;_mod;constructor(t,n={}){if(t<=G)
throw new Error("invalid field: expected ORDER > 1, got "+t);let r;this.isLE=!1,dt(n,{},{BITS:"number",sqrt:"function",isLE:"\
boolean",allowedLengths:"object",modFromBytes:"boolean"});let o=W(n,"BITS"),s=W(n,"sqrt"),i=W(n,"isLE"),c=W(n,"allowedLe\
ngths"),f=W(n,"modFromBytes");typeof o=="number"&&(r=o),typeof s=="function"&&Object.defineProperty(this,"sqrt",{value:s,
enumerable:!0}),typeof i=="boolean"&&(this.isLE=i),c&&(this._lengths=Object.freeze(c.slice())),typeof f=="boolean"&&(this.
_mod=f);let{nBitLength:l,nByteLength:d}=rs(t,r);if(d>2048)throw new Error("invalid field: expected ORDER of <= 2048 byte\
s");this.ORDER=t,this.BITS=l,this.BYTES=d,Object.freeze(this)}create(t){return Q(t,this.ORDER)}isValid(t){if(typeof t!="\
bigint")throw new TypeError("invalid field element: expected bigint, got "+typeof t);return et<=t&&t<this.ORDER}is0(t){return t===
et}isValidNot0(t){return!this.is0(t)&&this.isValid(t)}isOdd(t){return(t&G)===G}neg(t){return Q(-t,this.ORDER)}eql(t,n){return t===
n}sqr(t){return Q(t*t,this.ORDER)}add(t,n){return Q(t+n,this.ORDER)}sub(t,n){return Q(t-n,this.ORDER)}mul(t,n){return Q(
t*n,this.ORDER)}pow(t,n){return Qo(t,n,this.ORDER)}div(t,n){return Q(t*lr(n,this.ORDER),this.ORDER)}sqrN(t){return t*t}addN(t,n){
return t+n}subN(t,n){return t-n}mulN(t,n){return t*n}inv(t){return lr(t,this.ORDER)}sqrt(t){let n=hr.get(this);return n||
hr.set(this,n=es(this.ORDER)),n(this,t)}toBytes(t){return this.isLE?ur(t,this.BYTES):tn(t,this.BYTES)}fromBytes(t,n=!1){
ot(t),ct(n,"skipValidation");let{_lengths:r,BYTES:o,isLE:s,ORDER:i,_mod:c}=this;if(r){if(t.length<1||!r.includes(t.length)||
t.length>o)throw new Error("Field.fromBytes: expected "+r+" bytes, got "+t.length);let l=new Uint8Array(o);l.set(t,s?0:l.
length-t.length),t=l}if(t.length!==o)throw new Error("Field.fromBytes: expected "+o+" bytes, got "+t.length);let f=s?vt(
t):ge(t);if(c&&(f=Q(f,i)),!n&&!this.isValid(f))throw new Error("invalid field element: outside of range 0..ORDER");return f}invertBatch(t){
return Ee(this,t,!0)}cmov(t,n,r){return ct(r,"condition"),r?n:t}};function Ae(e,t={}){return Object.freeze(xe.prototype),
new xe(e,t)}var un=BigInt(0),Ct=BigInt(1),os=BigInt(4),cn=16,Er=128,ss=5,Ar=2**31;function Ht(e){let t=e;if(typeof t!="function")throw new TypeError(
'"Point" expected constructor, got type='+typeof e);Et(t.fromAffine,"Point.fromAffine"),Et(t.fromBytes,"Point.fromBytes"),
Et(t.fromHex,"Point.fromHex"),mt(t.BASE,"Point.BASE"),mt(t.ZERO,"Point.ZERO"),Nt(t.Fp),Nt(t.Fn)}function Br(e,t){Ht(e),Or(
t,e);let n=Ee(e.Fp,t.map(r=>r.Z));return t.map((r,o)=>e.fromAffine(r.toAffine(n[o])))}function is(e,t,n=1){if(_t(e,"wind\
owSize"),e<n||e>t)throw new RangeError("invalid window size, expected ["+n+".."+t+"], got W="+e)}function as(e,t){let n=e*
(4*t+128);if(n>Ar)throw new RangeError("invalid window size: table would need ~"+Math.ceil(n/2**20)+" MiB, max "+Ar/2**20+
" MiB")}function cs(e,t){if(e!==void 0){Et(e,"randomBytes");try{let n=e(t);if(!qt(n)||n.length!==t)return}catch{return}return e}}
function Or(e,t){be(e,"points"),e.forEach((n,r)=>{if(!(n instanceof t))throw new Error("invalid point at index "+r)})}function fs(e,t,n){
if(!Array.isArray(e))throw new Error("array of scalars expected");e.forEach((r,o)=>{if(!(n===void 0?t.isValid(r):wt(r)&&
r<n))throw new Error("invalid scalar at index "+o)})}var Sr=new WeakMap;function fn(e){return Sr.get(e)||1}function us(e,t){
let n=e.double(),r=[e];for(let o=1;o<t;o++)r.push(r[o-1].add(n));return r}function ds(e,t){let n=2**t,r=n/2,o=BigInt(n-1),
s=[];for(;e>un;){let i=0;e&Ct&&(i=Number(e&o),i>=r&&(i-=n),e-=BigInt(i)),s.push(i),e>>=Ct}return s}function ls(e,t,n){let r=2**
t,o=r/2,s=BigInt(r-1),i=BigInt(t),c=[];for(let f=0;f<n;f++){let l=Number(e&s);e>>=i,l>o&&(l-=r,e+=Ct),c.push(l)}if(e!==un)
throw new Error("invalid wnaf");return c}function hs(e,t,n){let r=0;for(let s of n)r=Math.max(r,s.length);let o=e;for(let s=r-
1;s>=0;s--){s!==r-1&&(o=o.double());for(let i=0;i<n.length;i++){let c=n[i][s];if(c){let f=t[i][Math.abs(c)-1>>1];o=o.add(
c<0?f.negate():f)}}}return o}var Te=class{Point;BASE;ZERO;randomBytes;wnafPrecomputes=new WeakMap;baseCanBeBlinded;bits;constructor(t,n){
Ht(t),this.randomBytes=cs(n,cn),this.Point=t,this.BASE=t.BASE,this.ZERO=t.ZERO,this.bits=t.Fn.BITS}buildWnafTable(t,n,r){
let o=Math.ceil(r/n)+1,s=2**(n-1),i=[],c=t;for(let f=0;f<o;f++){let l=c;for(let d=0;d<s;d++)i.push(l),l=l.add(c);c=i[i.length-
1].double()}return{W:n,bits:r,windows:o,comp:i}}wnafCachedCT(t,n){let{W:r,windows:o,comp:s}=t,i=2**(r-1),c=ls(n,r,o),f=this.
ZERO,l=this.BASE;for(let d=0;d<o;d++){let h=c[d],p=d*i,T=Math.abs(h)-1,O=s[p];for(let E=1;E<i;E++)O=E===T?s[p+E]:O;let I=O.
negate();h===0?l=l.add(s[p]):f=f.add(h<0?I:O)}return{p:f,f:l}}getWnafPrecomputes(t,n,r,o){let s=this.wnafPrecomputes.get(
n),i=s?.find(c=>c.W===t&&c.bits===r);return i||(i=this.buildWnafTable(n,t,r),typeof o=="function"&&(i={...i,comp:o(i.comp)}),
s||(s=[],this.wnafPrecomputes.set(n,s)),s.push(i)),i}assertPoint(t){if(!(t instanceof this.Point))throw new TypeError('"\
point" expected Point instance, got type='+typeof t)}validateMulInput(t,n){if(this.assertPoint(t),!en(n,Ct,this.Point.Fn.
ORDER))throw new Error("invalid scalar")}runCT(t,n,r,o){let s=fn(t);return s===1?this.fixedWindowCT(t,n,r):this.wnafCachedCT(
this.getWnafPrecomputes(s,t,r,o),n)}mulCT(t,n,r){return this.validateMulInput(t,n),this.runCT(t,n,this.bits,r)}mulCTBlinded(t,n,r){
if(this.validateMulInput(t,n),this.randomBytes===void 0)throw new Error("randomBytes is required for scalar blinding");let o=this.
Point.Fn.BITS+Er,s=this.randomBytes(cn);if(!qt(s)||s.length!==cn)throw new Error("randomBytes returned invalid byte arra\
y");s[0]=s[0]&63|128;let i=n+ge(s)*this.Point.Fn.ORDER;return this.runCT(t,i,o,r)}fixedWindowCT(t,n,r){let o=ss,s=1<<o,i=dr(
o),c=new Array(s);c[0]=this.ZERO;for(let d=1;d<s;d++)c[d]=c[d-1].add(t);let f=Math.ceil(r/o),l=this.ZERO;for(let d=f-1;d>=
0;d--){if(d!==f-1)for(let T=0;T<o;T++)l=l.double();let h=Number(n>>BigInt(d*o)&i),p=c[0];for(let T=1;T<s;T++)p=T===h?c[T]:
p;l=l.add(p)}return{p:l,f:l}}shouldBlind(t,n){return this.randomBytes===void 0?!1:n===Ct?!0:t!==this.BASE?!1:(this.baseCanBeBlinded===
void 0&&(this.baseCanBeBlinded=this.mulUnsafe(this.BASE,this.Point.Fn.ORDER).is0()),this.baseCanBeBlinded)}mulSecret(t,n,r,o){
return this.shouldBlind(t,r)?this.mulCTBlinded(t,n,o):this.mulCT(t,n,o)}mulUnsafe(t,n,r){if(this.assertPoint(t),!wt(n))throw new Error(
"invalid scalar");let o=fn(t);if(o===1||n>=this.Point.Fn.ORDER)return ps(this.Point,[t],[n],!0);let s=this.getWnafPrecomputes(
o,t,this.bits,r);return this.wnafCachedCT(s,n).p}setWindowSize(t,n){this.assertPoint(t),is(n,this.bits);let r=Math.ceil(
(this.bits+Er)/n)+1;as(r*2**(n-1),this.Point.Fp.BYTES),Sr.set(t,n),this.wnafPrecomputes.delete(t)}hasWindowSize(t){return fn(
t)!==1}};function ps(e,t,n,r=!1){if(Ht(e),Or(t,e),ct(r,"allowOversized"),fs(n,e.Fn,r?e.Fn.ORDER**os:void 0),t.length!==n.
length)throw new Error("arrays of points and scalars must have equal length");let o=t.map(i=>us(i,4)),s=n.map(i=>ds(i,4));
return hs(e.ZERO,o,s)}function Tr(e,t,n){if(t){if(t.ORDER!==e)throw new Error("Field.ORDER must match order: Fp == p, Fn == n");return Nt(t),t}else
return Ae(e,{isLE:n})}function jr(e,t,n={},r){if(e!=="weierstrass"&&e!=="edwards")throw new Error('expected curve type "\
weierstrass" or "edwards"');if(r===void 0&&(r=e==="edwards"),!t||typeof t!="object")throw new Error(`expected valid ${e}\
 CURVE object`);dt(n);let o=e==="weierstrass"?"b":"d",s={};for(let f of["p","n","h","Gx","Gy","a",o]){let l=W(t,f);l!==void 0&&
(s[f]=l)}for(let f of["p","n","h"]){let l=s[f];if(!(wt(l)&&l!==un))throw new Error(`CURVE.${f} must be positive bigint`)}
let i=Tr(s.p,W(n,"Fp"),r),c=Tr(s.n,W(n,"Fn"),r);for(let f of["Gx","Gy","a",o])if(!i.isValid(s[f]))throw new Error(`CURVE\
.${f} must be valid field element of CURVE.Fp`);return t=Object.freeze({...t,...s}),{CURVE:t,Fp:i,Fn:c}}function Rr(e,t){
return function(r){let o=e(r);return{secretKey:o,publicKey:t(o)}}}var Be=BigInt(0),Wt=BigInt(1),Oe=BigInt(2),ys=BigInt(4),Ir=BigInt(8);function ms(e,t,n,r){let o=e.sqr(n),s=e.sqr(r),i=e.
add(e.mul(t.a,o),s),c=e.add(e.ONE,e.mul(t.d,e.mul(o,s)));return e.eql(i,c)}function _r(e,t={}){dt(t,{},{FpFnLE:"boolean"},
"extraOpts");let n=t,r=jr("edwards",e,n,W(n,"FpFnLE")),{Fp:o,Fn:s}=r,i=r.CURVE,{h:c}=i;if(Dt(o,i.a)!==1)throw new Error(
"edwards: CURVE.a must be a square in Fp for complete addition formulas");if(Dt(o,i.d)!==-1)throw new Error("edwards: CU\
RVE.d must be a non-square in Fp for complete addition formulas");dt(n,{},{uvRatio:"function",randomBytes:"function"});let f=W(
n,"randomBytes")??Je,l=W(n,"uvRatio"),d=Oe<<BigInt(o.BYTES*8)-Wt;if(!o.isLE)throw new RangeError("edwards: Fp must be li\
ttle-endian");if(o.ORDER>=d>>Wt)throw new RangeError("edwards: Fp needs a spare top bit for the sign of x, use wider Fp");
function h(A){if(!o.isOdd)throw new Error("Field does not have .isOdd()");return o.isOdd(A)}let p=l===void 0?(A,y)=>{try{
return{isValid:!0,value:o.sqrt(o.div(A,y))}}catch{return{isValid:!1,value:Be}}}:l;if(!ms(o,i,i.Gx,i.Gy))throw new Error(
"bad curve params: generator point");let T=o.eql(i.a,o.neg(o.ONE))?A=>o.neg(A):o.eql(i.a,o.ONE)?A=>A:A=>o.mul(i.a,A);function O(A,y,w=!1){
let b=w?Wt:Be;return nn("coordinate "+A,y,b,o.ORDER),y}function I(A){if(!(A instanceof E))throw new Error("EdwardsPoint \
expected")}class E{static BASE=new E(i.Gx,i.Gy,o.ONE,o.mul(i.Gx,i.Gy));static ZERO=new E(o.ZERO,o.ONE,o.ONE,o.ZERO);static Fp=o;static Fn=s;X;Y;Z;T;constructor(y,w,b,k){
this.X=O("x",y),this.Y=O("y",w),this.Z=O("z",b,!0),this.T=O("t",k),Object.freeze(this)}static CURVE(){return i}static fromAffine(y){
if(y instanceof E)throw new Error("extended point not allowed");let{x:w,y:b}=y||{};return O("x",w),O("y",b),new E(w,b,o.
ONE,o.mul(w,b))}static fromBytes(y,w=!1){let b=o.BYTES,{a:k,d:v}=i;y=bt(ot(y,b,"point")),ct(w,"zip215");let L=bt(y),R=y[b-
1];L[b-1]=R&-129;let j=vt(L),N=w?d:o.ORDER;nn("point.y",j,Be,N);let U=o.sqr(j),$=o.sub(U,o.ONE),q=o.sub(o.mulN(v,U),k),{
isValid:m,value:x}=p($,q);if(!m)throw new RangeError("bad point: invalid y coordinate");let B=h(x),S=(R&128)!==0;if(!w&&
o.is0(x)&&S)throw new RangeError("bad point: x=0 and x_0=1");return S!==B&&(x=o.neg(x)),E.fromAffine({x,y:w?o.create(j):
j})}static fromHex(y,w=!1){return E.fromBytes(cr(y),w)}get x(){return this.toAffine().x}get y(){return this.toAffine().y}precompute(y=6,w=!0){
return ct(w,"isLazy"),F.setWindowSize(this,y),w||this.multiply(Oe),this}assertValidity(){let y=this,{a:w,d:b}=i;if(y.is0())
throw new RangeError("bad point: ZERO");let{X:k,Y:v,Z:L,T:R}=y,j=o.sqr(k),N=o.sqr(v),U=o.sqr(L),$=o.sqr(U),q=o.mul(j,w),
m=o.mul(o.add(q,N),U),x=o.add($,o.mul(b,o.mul(j,N)));if(!o.eql(m,x))throw new RangeError("bad point: equation left != ri\
ght (1)");let B=o.mul(k,v),S=o.mul(L,R);if(!o.eql(B,S))throw new RangeError("bad point: equation left != right (2)")}equals(y){
I(y);let{X:w,Y:b,Z:k}=this,{X:v,Y:L,Z:R}=y,j=o.mul(w,R),N=o.mul(v,k),U=o.mul(b,R),$=o.mul(L,k);return o.eql(j,N)&&o.eql(
U,$)}is0(){return this.equals(E.ZERO)}negate(){return new E(o.neg(this.X),this.Y,this.Z,o.neg(this.T))}double(){let{X:y,
Y:w,Z:b}=this,k=o.sqr(y),v=o.sqr(w),L=o.mul(o.sqr(b),Oe),R=T(k),j=o.addN(y,w),N=o.sub(o.subN(o.sqr(j),k),v),U=o.addN(R,v),
$=o.subN(U,L),q=o.subN(R,v),m=o.mul(N,$),x=o.mul(U,q),B=o.mul(N,q),S=o.mul($,U);return new E(m,x,S,B)}add(y){I(y);let{d:w}=i,
{X:b,Y:k,Z:v,T:L}=this,{X:R,Y:j,Z:N,T:U}=y,$=o.mul(b,R),q=o.mul(k,j),m=o.mul(o.mulN(L,w),U),x=o.mul(v,N),B=o.sub(o.subN(
o.mulN(o.addN(b,k),o.addN(R,j)),$),q),S=o.subN(x,m),M=o.addN(x,m),C=o.sub(q,T($)),u=o.mul(B,S),a=o.mul(M,C),g=o.mul(B,C),
V=o.mul(S,M);return new E(u,a,V,g)}subtract(y){return I(y),this.add(y.negate())}multiply(y){if(!s.isValidNot0(y))throw new RangeError(
"invalid scalar: expected 1 <= sc < curve.n");let{p:w,f:b}=F.mulSecret(this,y,c,P);return P([w,b])[0]}multiplyUnsafe(y){
if(!s.isValid(y))throw new RangeError("invalid scalar: expected 0 <= sc < curve.n");return y===Be?E.ZERO:this.is0()||y===
Wt?this:F.mulUnsafe(this,y,P)}isSmallOrder(){return this.clearCofactor().is0()}isTorsionFree(){return F.mulUnsafe(this,i.
n).is0()}toAffine(y){let w=this,b=y;if(b!=null&&typeof b!="bigint")throw new TypeError('"invertedZ" expected bigint, got\
 type='+typeof b);let{X:k,Y:v,Z:L}=w,R=w.is0();b==null&&(b=R?o.create(Ir):o.inv(L));let j=o.mul(k,b),N=o.mul(v,b),U=o.mul(
L,b);if(R)return{x:o.ZERO,y:o.ONE};if(!o.eql(U,o.ONE))throw new Error("invZ was invalid");return{x:j,y:N}}clearCofactor(){
return c===Wt?this:c===Oe?this.double():c===ys?this.double().double():c===Ir?this.double().double().double():this.multiplyUnsafe(
c)}toBytes(){let{x:y,y:w}=this.toAffine(),b=o.toBytes(w);return b[b.length-1]|=h(y)?128:0,b}toHex(){return ar(this.toBytes())}toString(){
return`<Point ${this.is0()?"ZERO":this.toHex()}>`}}let P=A=>Br(E,A),F=new Te(E,f);return F.bits>=6&&E.BASE.precompute(6),
Object.freeze(E.prototype),Object.freeze(E),E}function vr(e,t,n={}){if(Ht(e),typeof t!="function")throw new Error('"hash" function param is required');let r=t,o=n;dt(
o,{},{adjustScalarBytes:"function",randomBytes:"function",domain:"function",prehash:"function",zip215:"boolean",mapToCurve:"\
function",toMontgomery:"function",toMontgomerySecret:"function"});let s=W(o,"prehash"),{BASE:i,Fp:c,Fn:f}=e;if(!f.isLE)throw new RangeError(
"eddsa: Fn must be little-endian");let l=r.outputLen,d=2*c.BYTES;if(l!==void 0&&(Mt(l,"hash.outputLen"),l!==d))throw new Error(
`hash.outputLen must be ${d}, got ${l}`);let h=W(o,"randomBytes")??Je,p=W(o,"toMontgomery"),T=W(o,"toMontgomerySecret"),
O=W(o,"adjustScalarBytes"),I=O===void 0?m=>m:O,E=W(o,"domain"),P=E===void 0?(m,x,B)=>{if(ct(B,"phflag"),x.length||B)throw new Error(
"Contexts/pre-hash are not supported");return m}:E;function F(m){return f.create(vt(m))}function A(m){let x=j.secretKey;
ot(m,j.secretKey,"secretKey");let B=ot(r(m),2*x,"hashedSecretKey"),S=I(B.slice(0,x)),M=B.slice(x,2*x),C=F(S);return{head:S,
prefix:M,scalar:C}}function y(m){let{head:x,prefix:B,scalar:S}=A(m),M=i.multiply(S),C=M.toBytes();return{head:x,prefix:B,
scalar:S,point:M,pointBytes:C}}function w(m){return y(m).pointBytes}function b(m=Uint8Array.of(),...x){let B=Qe(...x);return F(
r(P(B,ot(m,void 0,"context"),!!s)))}function k(m,x,B={}){dt(B,{},{},"options"),m=bt(ot(m,void 0,"message"));let S=W(B,"c\
ontext");S!==void 0&&(S=bt(ot(S,void 0,"context"))),s&&(m=s(m));let{prefix:M,scalar:C,pointBytes:u}=y(x),a=b(S,M,m),g=i.
multiply(a).toBytes(),V=b(S,g,u,m),Y=f.create(a+V*C);if(!f.isValid(Y))throw new Error("sign failed: invalid s");let kt=Qe(
g,f.toBytes(Y));return ot(kt,j.signature,"result")}let v={zip215:W(o,"zip215")};function L(m,x,B,S=v){dt(S);let M=W(S,"c\
ontext"),C=W(S,"zip215"),u=C===void 0?!!v.zip215:C,a=j.signature;m=bt(ot(m,a,"signature")),x=ot(x,void 0,"message"),B=bt(
ot(B,j.publicKey,"publicKey")),u!==void 0&&ct(u,"zip215"),P(Uint8Array.of(),M===void 0?Uint8Array.of():ot(M,void 0,"cont\
ext"),!!s),s&&(x=s(x));let g=a/2,V=m.subarray(0,g),Y=vt(m.subarray(g,a)),kt,bn,gn;try{kt=e.fromBytes(B,u),bn=e.fromBytes(
V,u),gn=i.multiplyUnsafe(Y)}catch{return!1}if(!u&&kt.isSmallOrder())return!1;let Zr=b(M,V,B,x);return bn.add(kt.multiplyUnsafe(
Zr)).subtract(gn).clearCofactor().is0()}let R=c.BYTES,j={secretKey:R,publicKey:R,signature:2*R,seed:R};function N(m){return m=
m===void 0?h(j.seed):m,ot(m,j.seed,"seed")}function U(m){return qt(m)&&m.length===j.secretKey}function $(m,x){x!==void 0&&
ct(x,"zip215");try{return!!e.fromBytes(m,x===void 0?v.zip215:x)}catch{return!1}}let q={getExtendedPublicKey:y,randomSecretKey:N,
isValidSecretKey:U,isValidPublicKey:$,toMontgomery(m){if(p===void 0)throw new Error("Montgomery conversion is not suppor\
ted for this curve");return p(e.fromBytes(m))},toMontgomerySecret(m){if(T===void 0)throw new Error("Montgomery conversio\
n is not supported for this curve");return T(m)}};return Object.freeze(j),Object.freeze(q),Object.freeze({keygen:Rr(N,w),
getPublicKey:w,sign:k,verify:L,utils:q,Point:e,lengths:j})}var dn=BigInt(1),Nr=BigInt(2);var ws=BigInt(5),bs=BigInt(8),ln=BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed"),gs={p:ln,n:BigInt(
"0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"),h:bs,a:BigInt("0x7ffffffffffffffffffffffffffffffff\
fffffffffffffffffffffffffffffec"),d:BigInt("0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3"),Gx:BigInt(
"0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a"),Gy:BigInt("0x6666666666666666666666666666666666666\
666666666666666666666666658")};function xs(e){let t=BigInt(10),n=BigInt(20),r=BigInt(40),o=BigInt(80),s=ln,c=e*e%s*e%s,f=ut(
c,Nr,s)*c%s,l=ut(f,dn,s)*e%s,d=ut(l,ws,s)*l%s,h=ut(d,t,s)*d%s,p=ut(h,n,s)*h%s,T=ut(p,r,s)*p%s,O=ut(T,o,s)*T%s,I=ut(O,o,s)*
T%s,E=ut(I,t,s)*d%s;return{pow_p_5_8:ut(E,Nr,s)*e%s,b2:c}}function Ur(e){return e[0]&=248,e[31]&=127,e[31]|=64,e}var kr=BigInt(
"19681161376707505956807079304988542015446066515923890162744021073123829784752");function Es(e,t){let n=ln,r=Q(t*t*t,n),
o=Q(r*r*t,n),s=xs(e*o).pow_p_5_8,i=Q(e*r*s,n),c=Q(t*i*i,n),f=i,l=Q(i*kr,n),d=c===e,h=c===Q(-e,n),p=c===Q(-e*kr,n);return d&&
(i=f),(h||p)&&(i=l),xr(i,n)&&(i=Q(-i,n)),{isValid:d||h,value:i}}var hn=_r(gs,{uvRatio:Es}),Lr=hn.Fp;function As(e){let{y:t}=e;
return Lr.toBytes(Lr.div(dn+t,dn-t))}function Ts(e){let t=hn.Fp.BYTES;return rt(e,t),Ur(Ge(e.subarray(0,t))).slice(0,t)}function Bs(e){return vr(hn,Ge,Object.assign({adjustScalarBytes:Ur,toMontgomery:As,toMontgomerySecret:Ts,zip215:!0},e))}
var pn=Bs({});var Pr="suiprivkey",$r="qpzry9x8gf2tvdw0s3jn54khce6mua7l",Os=[996825010,642813549,513874426,1027748829,705979059],Ss=6;function Fr(e){
let t=e.trim(),n=/^[A-Za-z0-9+/]{44}$/.test(t)?Uint8Array.fromBase64(t):js(t.toLowerCase());if(n[0]!==xt)throw new TypeError(
"Invalid key: the ledger accepts only Ed25519 keys.");return n.subarray(1)}function js(e){let t=new RegExp(`^${Pr}1([${$r}\
]{59})$`).exec(e)?.[1];if(t===void 0)throw new TypeError("Invalid key: expected suiprivkey1\u2026, or the base64 form of a ze\
ro byte and 32 bytes.");let n=Array.from(t,s=>$r.indexOf(s)),r=Array.from(Pr,s=>s.charCodeAt(0));if(Rs([...r.map(s=>s>>5),
0,...r.map(s=>s&31),...n])!==1)throw new TypeError("Invalid key: its checksum is wrong, so it may have a typo.");let o=n.
slice(0,-Ss).reduce((s,i)=>s+i.toString(2).padStart(5,"0"),"");return Uint8Array.from(o.match(/.{8}/g)??[],s=>Number.parseInt(
s,2))}function Rs(e){return e.reduce((t,n)=>Os.reduce((r,o,s)=>t>>25+s&1?r^o:r,(t&33554431)<<5^n),1)}var yn=32,Gt=class e{address;#e;#t;constructor(t){this.#e=Uint8Array.from(t),this.#t=pn.getPublicKey(this.#e),this.address=
tr(this)}static generate(){return new e(jn(yn))}static fromSeed(t){if(t.length!==yn)throw new RangeError(`A seed has ${yn}\
 bytes, not ${t.length}.`);return new e(t)}static parse(t){return new e(Fr(t))}export(){return Tt([Uint8Array.of(xt),this.#e]).
toBase64()}getKeyScheme(){return"ED25519"}getPublicKey(){return{toRawBytes:()=>this.#t.slice()}}sign(t){return Promise.resolve(
pn.sign(t,this.#e))}};var Is=1024,qr="This is not a wallet's key file. Choose a file that this page or the command walrus generate-wallet has \
saved.";function Mr(){let e=Gt.generate(),t=URL.createObjectURL(new Blob([`${e.export()}
`],{type:"application/octet-stream"}));return D("a",{href:t,download:"wallet.key"}).click(),URL.revokeObjectURL(t),e.address}
async function Dr(e,t){if(/\.(protocol|network)\.key$/.test(e.name))throw new tt("This is a storage node's key, which do\
es not belong in a page.");if(e.size>Is)throw new tt(qr);let n=_s(await e.text()),r=(await Jt(t)).find(o=>o.account===n.
address);if(r)throw new tt(`This key controls the storage node ${pt(r.name)}. Use it only with the command, not in a pag\
e.`);return n}function _s(e){try{return Gt.parse(e)}catch(t){throw t instanceof TypeError?new tt(qr,{cause:t}):t}}var Cr="walrus-wallet-unanswered:",vs=500,Ns=3e4,ks=_({bytes:z,done:z,isVote:at});function Hr(e,t,n,r){let o=Cr+t.digest.
toHex(),s=JSON.stringify({bytes:t.bytes.toBase64(),done:n.done,isVote:n.isVote??!1});return localStorage.setItem(o,s),Wr(
e,o,s,r)}async function mn(e,t){let n=Object.entries(localStorage).filter(([o])=>o.startsWith(Cr)),r=[];for(let[o,s]of n)
r.push((await Wr(e,o,s,t)).text);return r.length>0?r.join(" "):void 0}async function Wr(e,t,n,r){let o=Ut(n,ks);for(let s=vs;;s=
Math.min(2*s,Ns)){let i=await Ls(e,o);if(i)return localStorage.removeItem(t),i;r(),await new Promise(c=>setTimeout(c,s))}}
async function Ls(e,{bytes:t,done:n,isVote:r}){try{return Us(await pe(e,"transactions",Uint8Array.fromBase64(t)),n,r)}catch(o){
let s=ze(o);return s===void 0?void 0:{isDone:s==="EExpiredTransaction"?void 0:!1,text:It(s,r)}}}function Us({reason:e,cost:t},n,r){
if(e===void 0)return{isDone:!0,text:n};let o=t.other>0n?`Only the fee of ${ft(t.other)} was spent.`:"Nothing was spent.";
return{isDone:!1,text:`${It(e,r)} ${o}`}}var Se=1000000n;function Gr(e,t){let n=new Uint8Array(32);crypto.getRandomValues(n.subarray(0,16));let r=e.maxFee??t??0n;
return t===void 0||r<Se?{...e,salt:n}:{...e,maxFee:r-new DataView(n.buffer).getBigUint64(0)%(r/100n)}}async function Vr(e,t,n){let{networkId:r,epoch:o,fees:s}=await Pn(e,void 0),i=await $n(e,t,0,void 0);if(!i?.balance)throw new tt(
`${Ze} It needs some even for a transaction without a fee.`);let c={networkId:r,sender:t,nonce:i.nonce,expiryEpoch:o+1},
f=await e.retries(void 0).run(()=>pe(e,"simulate",n.transaction.toBytes(c)));if(f.reason!==void 0)throw new tt(It(f.reason,
n.isVote??!1));n.amount!==void 0&&Ps(i.balance,n.amount,Un(s));let l=f.cost.storage+f.cost.write,d=f.cost.other-(n.amount??
0n),h=2n*d>Se?2n*d:Se,p=Gr({...c,maxFee:d>0n?h:void 0},s?.defaultMaxFee),{maxFee:T}=p,O=[...l>0n?[["Storage, at today's \
price",ft(l)]]:[],["Fee",T===void 0?"none":`${ft(d)}, and at most ${ft(T)}`]];return{header:p,effect:n.describe(f),costs:O}}
function Ps(e,t,n){if(t+n<=e)return;let r=Rt(e>n?e-n:0n);throw new tt(`The wallet must keep ${Rt(n)} WAL to be able to w\
ithdraw. You can stake at most ${r} WAL.`)}var wn="The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.",
je=class{#e;#t;#n;#o;#s=!1;constructor(t){this.#e=t}async attach(t,n){if(this.#t={panel:t,page:n},await this.#c(),this.#s)
return;let r=await this.#a(async()=>{let o=await mn(this.#e,()=>this.#i(wn));return o===void 0?void 0:{isDone:void 0,text:o}});
r&&this.#i(r.text)}async act(t,n,r){let o=this.#n;if(!o||document.querySelector("dialog.wallet"))return;let s=new me,i=this.#s?
{isDone:!1,text:"An earlier transaction has not been answered yet. Wait for its outcome at the top of the page."}:await this.#a(
()=>this.#r(t,r,o.account,o.fileName,s));i&&(s.showOutcome(i),i.isDone&&n.reset(),await s.closed,this.#t?.panel.catchFocus())}async#r(t,n,r,o,s){
let i=this.#e,c=()=>{s.showProgress(wn),this.#i(wn)},f=async()=>{let I=await mn(i,c);if(I!==void 0)return this.#i(I),{isDone:!1,
text:`Nothing new was sent, because an earlier transaction has been answered only now. ${I}`}},l=await f();if(l)return l;
let d=await rr(t,{gateway:i,owner:r.address,fields:n}),h=await Vr(i,r.address,d),p=["walrus",...d.command,"--wallet",o,"\
--url",i.url.href.replace(/\/$/,"")];if(!await s.ask(d.title,h,p.map(nr).join(" ")))return;let T=await f();if(T)return T;
s.showProgress("Sending the transaction.");let O=await Hr(i,await d.transaction.sign(h.header,r),d,c);return this.#i(O.text),
O}async#a(t){this.#s=!0;try{return await t()}catch(n){return{isDone:!1,text:Xe(n)}}finally{this.#s=!1}}#f(){this.#o=Mr(),
this.#i("Your browser downloads the new key as wallet.key. Open that file to see its address. Keep a copy: whoever has t\
he file has the WAL, and nobody can replace it.")}async#u(t){try{this.#n={account:await Dr(t,this.#e),fileName:t.name}}catch(r){
this.#i(Xe(r));return}let n=this.#o!==void 0&&this.#o!==this.#n.account.address;this.#o=void 0,this.#i(n?"The wallet is \
open. This is another key than the one that you have just created.":"The wallet is open."),await this.#c(),this.#t?.panel.
catchFocus()}async#d(){this.#n=void 0,this.#i("The wallet is closed."),await this.#c(),this.#t?.panel.catchFocus()}async#c(){
let t=this.#n?.account.address;t===void 0?this.#t?.panel.showClosed(n=>{this.#u(n)},()=>this.#f()):this.#t?.panel.showOpen(
t,()=>{this.#d()}),await this.#t?.page.invokeMethodAsync("ShowAccount",t??null)}#i(t){this.#t?.panel.say(t)}};var $s=3e4,Yr;function gc(e,t,n,r){let o=new Qt(e),s=Fs(r);if(s!==void 0){o.showObstacle(s);return}Yr??=qs(n),Yr.attach(
o,t)}function Fs(e){if(!isSecureContext)return"This page has no wallet, because it was not loaded over HTTPS or from thi\
s computer. Anybody on the way could change it and take your key. Use HTTPS, or the walrus command.";if(!("fromHex"in Uint8Array))
return"This page has no wallet, because this browser is too old. Use Chrome 140, Firefox 133, Safari 18.2 or a later one\
.";if(e.some(t=>URL.canParse(t)&&new URL(t).origin===location.origin))return"This page has no wallet, because stored web\
 pages are served from the same host and port, and could take your key. Use the walrus command, or ask the operator to g\
ive the dashboard an address of its own."}function qs(e){let t=new je(new Kt(e,{maxAttempts:2,timeout:$s}));return document.
addEventListener("submit",n=>{let r=n.target;if(!(r instanceof HTMLFormElement)||r.dataset.wallet===void 0)return;n.preventDefault();
let o=new Map([...new FormData(r,n.submitter)].map(([s,i])=>[s,String(i)]));t.act(r.dataset.wallet,r,o)}),t}export{gc as attach};
/*! Bundled license information:

@noble/curves/utils.js:
@noble/curves/abstract/modular.js:
@noble/curves/abstract/curve.js:
@noble/curves/abstract/edwards.js:
@noble/curves/ed25519.js:
  (*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) *)
*/
