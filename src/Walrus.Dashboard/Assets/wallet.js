// Generated from clients/typescript/wallet. Run `node scripts/wallet.js` in clients/typescript to update it.
var Z=class extends Error{name="WalrusError";code;status;reason;retryAfter;mayHavePaid=!1;idempotencyKey;constructor(t,n,r={}){
super(n,r),this.code=t,this.status=r.status,this.reason=r.reason,this.retryAfter=r.retryAfter}get isTransient(){return this.
code==="Unavailable"||this.code==="StaleState"}};var pt=class extends Error{};function lt(e,t){if(!e)throw new pt(t)}function gn(e,t,n){try{return n()}catch(r){throw r instanceof pt?new Z(e,`${t} is\
 invalid: ${r.message}.`,{cause:r}):r}}function Nt(e,t,n){if(!Number.isSafeInteger(t)||t<n)throw new RangeError(`${e} mu\
st be a whole number from ${n} up, not ${t}.`)}var Gr=/^[\w-]{42}[AEIMQUYcgkosw048]$/,Vr=/^0x[0-9a-f]{64}$/,$s="A".repeat(43);function xn(e){return Gr.test(e)}function En(e){
return Vr.test(e)}function Oe(e){if(!/^0x[0-9a-fA-F]{1,64}$/.test(e))throw new TypeError(`Invalid id ${JSON.stringify(e)}: an object or si\
te id is 0x and up to 64 hexadecimal digits.`);return`0x${e.slice(2).toLowerCase().padStart(64,"0")}`}function An(e){return Uint8Array.fromBase64(e,{alphabet:"base64url"})}function Tn(e){return`0x${e.toHex()}`}function Bn(e){
return Uint8Array.fromHex(e.slice(2))}function Lt(e,t){let n;try{n=JSON.parse(e)}catch(r){throw new pt("it is not JSON",{cause:r})}return t(n,"it")}function kt(e,t){
return(n,r)=>(lt(typeof n=="string"&&e(n),`${r} is not ${t}`),n)}var K=kt(()=>!0,"a string"),Se=kt(xn,"a blob id"),st=kt(
En,"an object id"),Yr=kt(e=>/^\d{1,20}$/.test(e),"a decimal string"),Zr=kt(e=>!Number.isNaN(Date.parse(e)),"a time"),J=(e,t)=>BigInt(
Yr(e,t)),je=(e,t)=>Date.parse(Zr(e,t)),z=(e,t)=>(lt(typeof e=="number"&&Number.isSafeInteger(e)&&e>=0,`${t} is not a who\
le number`),e),at=(e,t)=>(lt(typeof e=="boolean",`${t} is neither true nor false`),e);function H(e){return(t,n)=>t==null?
void 0:e(t,n)}function ot(e){return(t,n)=>(lt(Array.isArray(t),`${n} is not a list`),t.map(r=>e(r,`an item of ${n}`)))}var Gt=(e,t)=>(lt(
typeof e=="object"&&e!==null&&!Array.isArray(e),`${t} is not an object`),new Map(Object.entries(e)));function N(e){return(t,n)=>{
let r=Gt(t,n);return Object.fromEntries(Object.entries(e).map(([o,s])=>[o,s(r.get(o),o)]))}}function On(e,t){let n=0;for(let r of e)n+=t(r);return n}var zr=new TextEncoder;function Vt(e){return zr.encode(e)}function Tt(e){let t=new Uint8Array(On(e,r=>r.length)),n=0;for(let r of e)
t.set(r,n),n+=r.length;return t}function Sn(e){return crypto.getRandomValues(new Uint8Array(e))}var Vs={start:0,end:Number.POSITIVE_INFINITY};async function jn(e,t=Number.POSITIVE_INFINITY){let n=[],r=0;for await(let o of e){if(r+=o.length,r>t)throw new Z("Verif\
icationFailed",`The gateway's response has more than ${t} bytes.`);n.push(o)}return Tt(n)}var Xr=16<<20,Kr=65536,Qr=500,Jr=N({error:N({message:K,details:ot(N({reason:H(K)}))})}),Yt=class{status;headers;#e;#t;#n;constructor(t,n,r){
this.status=t.status,this.headers=t.headers,this.#e=t.body,this.#t=n,this.#n=r}async*parts(){let t=this.#e?.getReader(),
n=!1;try{for(;t;){let{done:r,value:o}=await this.#t.wait(()=>t.read(),this.#n);if(r)break;yield o}n=!0}finally{this.#t.end(
n)}}bytes(t){return jn(this.parts(),t)}async json(t){let n=new TextDecoder().decode(await this.bytes(Xr));return gn("Ver\
ificationFailed","The gateway's response",()=>Lt(n,t))}discard(){this.#t.end(!1)}async toError(){let{message:t,reason:n}=to(
await this.#r()),r=Number(this.headers.get("Retry-After")),o=t.slice(0,Qr).replace(/\p{Cc}+/gu," ").trim();return n==="N\
OT_FOUND"?new Z("Refused",`The gateway lacks a route, and may need a newer release: ${o}`,{status:this.status,reason:n}):
new Z(eo(this.status),`The gateway returned ${this.status}${o&&`: ${o}`}`,{status:this.status,reason:n,retryAfter:r>0?1e3*
r:void 0})}async#r(){let t=new TextDecoder,n="";for await(let r of this.parts())if(n+=t.decode(r,{stream:!0}),n.length>Kr)
break;return n}};function to(e){try{let{error:t}=Lt(e,Jr);return{message:t.message,reason:t.details[0]?.reason}}catch(t){
if(t instanceof pt)return{message:e};throw t}}function eo(e){return e===404?"NotFound":e===402?"PaymentRequired":[408,429,
500,502,503,504].includes(e)?"Unavailable":"Refused"}var no=2**31-1,Zt=class{#e=new AbortController;#t;#n;#r=()=>this.#e.abort();constructor(t,n){n?.throwIfAborted(),this.#t=
t,this.#n=n,n?.addEventListener("abort",this.#r)}get signal(){return this.#e.signal}async wait(t,n){let r=setTimeout(this.#r,
Math.min(n,no));try{return this.#n?.throwIfAborted(),await t()}catch(o){let s=this.signal.aborted?`sent nothing for ${n}\
 ms`:`is unreachable or broke the connection: ${Rn(o)}`;throw this.end(!1),this.#n?.throwIfAborted(),new Z("Unavailable",
`The gateway at ${this.#t} ${s}.`,{cause:o})}finally{clearTimeout(r)}}end(t){this.#n?.removeEventListener("abort",this.#r),
t||this.#r()}};function Rn(e){return e instanceof Error?(e.cause===void 0?"":Rn(e.cause))||e.message:String(e)}var In=3e4,ro=100,oo=36e5,zt=class{#e;#t;#n;#r=0;#s=0;#o;constructor(t,n,r){this.#e=t,this.#t=n,this.#n=r}reached(t){t<=
this.#s||(this.#s=t,this.#r=0,this.#o=void 0)}async pauseAfter(t){if(t instanceof Z&&this.#a(t)){let r=Math.max(t.retryAfter??
this.#t,ro);return _n(Math.min(r,In),this.#n)}if(!(t instanceof Z&&t.isTransient)||++this.#r>=this.#e)throw t;let n=Math.
max(this.#t*2**(this.#r-1),t.retryAfter??0);await _n(Math.min(n,In),this.#n)}#a(t){return t.reason!=="READS_PAUSED"||this.#e===
1?!1:(this.#o??=Date.now(),Date.now()-this.#o<oo)}async run(t){for(;;)try{return await t()}catch(n){await this.pauseAfter(
n)}}};async function _n(e,t){t?.throwIfAborted(),await new Promise(n=>{let r=()=>{clearTimeout(o),t?.removeEventListener(
"abort",r),n()},o=setTimeout(r,e);t?.addEventListener("abort",r)}),t?.throwIfAborted()}var so=4<<20,Xt=class{maxAttempts;url;#e;#t;#n;constructor(t,n){this.url=io(t),this.maxAttempts=n.maxAttempts??4,this.#e=
n.retryDelay??1e3,this.#t=n.timeout??1e5,this.#n=(r,o)=>(n.fetch??fetch)(r,o),Nt("maxAttempts",this.maxAttempts,1),Nt("r\
etryDelay",this.#e,0),Nt("timeout",this.#t,1)}retries(t){return new zt(this.maxAttempts,this.#e,t)}async send(t,n){let r=new URL(
t,this.url);for(let[u,h]of Object.entries(n.query??{}))h!==void 0&&r.searchParams.set(u,String(h));let o=new Headers(n.headers),
s=new Zt(this.url.origin,n.signal),i={method:n.method??"GET",headers:o,body:n.body??null,signal:s.signal},c=Math.round(this.#t*
(1+(n.work??0)/so)),d=await s.wait(()=>this.#n(r,i),c),l=new Yt(d,s,this.#t);if(!d.ok)throw await l.toError();return l}get(t,n,r,o){
let s={query:n,headers:{Accept:"application/json"},signal:o};return this.retries(o).run(async()=>(await this.send(t,s)).
json(r))}};function io(e){let t=URL.canParse(e)?new URL(e):void 0;if(t?.protocol!=="http:"&&t?.protocol!=="https:")throw new TypeError(
`Invalid gateway ${JSON.stringify(e)}: expected a URL that starts with http:// or https://.`);if(t.username||t.password)
throw new TypeError("A gateway's URL cannot have a user or password. Send them with the fetch option.");return t.pathname.
endsWith("/")||(t.pathname+="/"),t}function D(e,t,...n){let r=Object.assign(document.createElement(e),t);return r.append(...n),r}function Bt(e,t,n="button"){
return D("button",{type:"button",className:n,onclick:t},e)}var Kt=class{#e=D("div",{});#t=D("p",{className:"wallet-notice",role:"status",tabIndex:-1});constructor(t){t.replaceChildren(
this.#e,this.#t)}showObstacle(t){this.#e.replaceChildren(D("p",{},t))}showClosed(t,n){let r=D("input",{type:"file",className:"\
sr"});r.onchange=()=>{let[i]=r.files??[];r.value="",i&&t(i)};let o=D("label",{className:"button filled"},"Open a key fil\
e",r),s=Bt("Create a key",({detail:i})=>i>1||n());this.#e.replaceChildren(D("p",{},"The key stays in this tab until you \
close or reload it. It is never sent anywhere."),D("div",{className:"buttons"},o,s))}showOpen(t,n){let r=D("button",{type:"\
button",className:"link",title:"Copy the address"},"Copy");r.dataset.copy=t,this.#e.replaceChildren(D("p",{},"Address: ",
D("span",{className:"id"},t),r),D("div",{className:"buttons"},Bt("Close the wallet",n)))}say(t){this.#t.textContent=t}catchFocus(){
document.activeElement===document.body&&this.#t.focus()}};var Ut=1000000000n,ao=N({id:st,node:st,nodeName:K,principal:J,worth:J,earnings:ot(N({epoch:z,earned:J})),canWithdraw:at,
withdrawEpoch:H(z),withdrawableEpoch:z,canVote:at,votes:ot(N({proposal:st})),warnings:ot(N({message:K}))}),co=N({stakes:ot(
ao),after:H(st)});async function Re(e,t,n,r){let o=[],s;do{let i=await e.get(`v1/ledger/accounts/${t}/stakes`,{limit:1e3,
after:s,minHeight:n},co,r);if(i.after!==void 0&&s!==void 0&&i.after<=s)throw new Z("VerificationFailed","The gateway's l\
ist does not end.");o.push(...i.stakes),s=i.after}while(s!==void 0);return o}function vn({canVote:e,votes:t},n){return e&&
t.every(r=>r.proposal!==n)}var fo=N({proposals:ot(N({id:st,title:K,details:K,isPassing:at}))});async function Nn(e,t,n){
return(await e.get("v1/ledger/proposals",{minHeight:t},fo,n)).proposals}var uo=N({nodes:ot(N({id:st,name:K,account:st}))});
async function Qt(e,t){return(await e.get("v1/ledger/nodes",{},uo,t)).nodes}var lo=N({networkId:st,epoch:z,epochStart:H(je),epochDurationMs:z,maxEpochsAhead:z,nShards:z,prices:N({storagePricePerUnit:J,
readPricePerMib:H(J)}),head:N({time:je})});function Ln(e,t){let n=(r,o)=>{let s=lo(r,o);return lt(s.nShards>=4&&s.nShards<=
1e3,`no network has ${s.nShards} shards`),lt(s.epochDurationMs>0&&s.maxEpochsAhead>0,"the network has no epochs"),s};return e.
get("v1/ledger/info",{},n,t)}var ho=N({balance:J,nonce:z});async function kn(e,t,n,r){try{return await e.get(`v1/ledger/\
accounts/${t}`,{limit:1,minHeight:n},ho,r)}catch(o){if(o instanceof Z&&o.reason==="ACCOUNT_NOT_FOUND")return;throw o}}var po=(e,t)=>new Map(
[...Gt(e??{},t)].map(([n,r])=>[n,K(r,"an attribute")])),Ie=N({id:st,blobId:Se,certifiedEpoch:H(z),deletable:at,storage:N(
{endEpoch:z,storageSize:J}),attributes:po});function _e(e,t,n){let r=(o,s)=>{let i=Gt(o,s);if(i.get("type")==="sharedBlo\
b")return Ie(i.get("blob"),"blob");if(i.get("type")==="blob")return Ie(o,s);throw new Z("NotFound",`Object ${t} is not a\
 blob.`)};return e.get(`v1/ledger/objects/${t}`,{},r,n)}var pi=N({objects:ot(Ie),after:H(st)});var yo=N({blobId:Se,endEpoch:H(z),encodingType:H(K),unreadable:H(at),permanentEndEpoch:H(z),owned:H(ot(N({objectId:st,endEpoch:z,
deletable:at,contentType:H(K)}))),kept:H(N({objectId:st,endEpoch:z,funds:J,fundedUntilEpoch:z}))}),yi=N({renewalFee:J,blobs:ot(
yo)});var mi=N({maxBodySize:H(J),maxBlobSize:H(J)});var wi=N({compactPacks:H(at),balancedPacks:H(at)});var bi=N({url:K});var Ot=class{#e=new Uint8Array(256);#t=0;fixed(t){if(this.#t+t.length>this.#e.length){let n=new Uint8Array(2*(this.#t+t.
length));n.set(this.#e),this.#e=n}return this.#e.set(t,this.#t),this.#t+=t.length,this}u8(t){return this.#n(t,1)}u16(t){
return this.#n(t,2)}u32(t){return this.#n(t,4)}u64(t){return this.#n(t,8)}uleb(t){return t<128?this.u8(t):this.u8(t&127|
128).uleb(t>>>7)}bool(t){return this.u8(t?1:0)}bytes(t){return this.uleb(t.length).fixed(t)}string(t){return this.bytes(
Vt(t))}hash(t){return this.fixed(Uint8Array.fromHex(t))}blobId(t){return this.fixed(An(t))}objectId(t){return this.fixed(
Bn(t))}vector(t,n){this.uleb(t.length);for(let r of t)n(r);return this}toBytes(){return this.#e.slice(0,this.#t)}#n(t,n){
let r=BigInt(t),o=[];for(;o.length<n;r>>=8n)o.push(Number(r&255n));if(r!==0n)throw new RangeError(`${t} does not fit an \
unsigned integer of ${8*n} bits.`);return this.fixed(o)}};function Jt(e){return e instanceof Uint8Array||ArrayBuffer.isView(e)&&e.constructor.name==="Uint8Array"&&"BYTES_PER_ELEM\
ENT"in e&&e.BYTES_PER_ELEMENT===1}var $t=e=>e?`"${e}" `:"",ve=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function it(e,t=""){
if(typeof e!="number")throw new TypeError($t(t)+"expected number, got "+typeof e);if(!Number.isSafeInteger(e)||e<0)throw new RangeError(
$t(t)+"expected integer >= 0, got "+e);return e}function $n(e,t=""){if(typeof e!="boolean")throw new TypeError($t(t)+"expected boolean, got type="+typeof e);return e}function nt(e,t,n=""){
if(Jt(e)&&(t===void 0||e.length===t))return e;t!==void 0&&it(t,"length");let r=Jt(e),o=t!==void 0?` of length ${t}`:"",s=r?
`length=${e.length}`:`type=${typeof e}`,i=$t(n)+"expected Uint8Array"+o+", got "+s;throw r?new RangeError(i):new TypeError(
i)}function Ne(e){return Uint8Array.from(nt(e))}var mo=(e,t)=>{if(e===null||typeof e!="object"||Array.isArray(e)||Object.prototype.toString.call(e)!=="[object Object]")
throw new TypeError($t(t==="object"?"":t)+"expected object, got type="+typeof e)},Pn=(e,t)=>{if(mo(e,t),ArrayBuffer.isView(
e))throw new TypeError(`"${t}" expected object, got ArrayBuffer view`);if(ve(e,"__proto__"))throw new TypeError(`"${t}._\
_proto__" is not allowed`)};function St(e,t=!0){if(t!==!0&&t!==!1)throw new TypeError('"checkFinished" expected boolean,\
 got type='+typeof t);if(e.destroyed)throw new Error("hash was destroyed");if(t&&e.finished)throw new Error("digest() wa\
s already called")}function te(e,t){nt(e,void 0,"output");let n=t.outputLen;if(!(e.length>=n))throw new RangeError('"out\
put" expected length >= '+n)}function ee(e){return new Uint32Array(e.buffer,e.byteOffset,Math.floor(e.byteLength/4))}function gt(...e){for(let t=0;t<e.length;t++)e[t].fill(0)}function Le(e){return new DataView(e.buffer,e.byteOffset,e.byteLength)}var ne=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;function qn(e){return e<<24&4278190080|e<<8&16711680|
e>>>8&65280|e>>>24&255}var re=ne?e=>e:e=>qn(e)>>>0;function wo(e){for(let t=0;t<e.length;t++)e[t]=qn(e[t]);return e}var Mn=ne?
e=>e:wo,Fn=typeof Uint8Array.from([]).toHex=="function"&&typeof Uint8Array.fromHex=="function",bo=Array.from({length:256},
(e,t)=>t.toString(16).padStart(2,"0"));function oe(e){if(nt(e),Fn)return e.toHex();let t=[],n="";for(let r of e)t.push(bo[r]),
t.length===4096&&(n+=t.join(""),t.length=0);return n+t.join("")}function Un(e){return e>=48&&e<=57?e-48:e>=65&&e<=70?e-55:
e>=97&&e<=102?e-87:void 0}function se(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);
if(Fn)try{return Uint8Array.fromHex(e)}catch(o){throw o instanceof SyntaxError?new RangeError(o.message):o}let t=e.length,
n=t/2;if(t%2)throw new RangeError("hex string expected, got unpadded hex of length "+t);let r=new Uint8Array(n);for(let o=0,
s=0;o<n;o++,s+=2){let i=Un(e.charCodeAt(s)),c=Un(e.charCodeAt(s+1));if(i===void 0||c===void 0){let d=e[s]+e[s+1];throw new RangeError(
'hex string expected, got non-hex character "'+d+'" at index '+s)}r[o]=i*16+c}return r}function ke(...e){let t=0;for(let r=0;r<e.length;r++){let o=e[r];nt(o),t+=o.length}let n=new Uint8Array(t);for(let r=0,o=0;r<
e.length;r++){let s=e[r];n.set(s,o),o+=s.length}return n}function Dn(e,t,n="opts",r=[]){Pn(e,"defaults"),t!==void 0&&Pn(t,n);let o=Object.assign(Object.create(null),e,t);if(t===
void 0)return o;let s=Object.getPrototypeOf(t);if((s===Object.prototype||s===null)&&Object.getOwnPropertyNames(t).length===
Object.keys(t).length)return o;for(let i of r.concat(Object.keys(e)))if(ve(t,i))Object.prototype.propertyIsEnumerable.call(
t,i)||(o[i]=t[i]);else if(i in t){for(let c=s;c!==null;c=Object.getPrototypeOf(c))if(ve(c,i)){if(c===Object.prototype)break;
throw new TypeError(`"${i}" option must be an own property`)}}return o}function Pe(e,t,n,r=!1){let o=Uint8Array.prototype,s=Object.getPrototypeOf,i=ArrayBuffer.isView,c=Object.prototype.hasOwnProperty,
d=Object.getOwnPropertyDescriptor(s(o),Symbol.toStringTag).get;return Object.freeze(Object.assign((u,h)=>r&&h!==void 0||
!i(u)||s(u)!==o||d.call(u)!=="Uint8Array"||c.call(u,"length")||c.call(u,"buffer")||c.call(u,"byteOffset")||c.call(u,"byt\
eLength")||u.length>t?e(u,h):n(u,u.length),e))}function go(e,t,n){let r=t(void 0);return e.outputLen=r.outputLen,e.blockLen=
r.blockLen,e.canXOF=r.canXOF,e.create=o=>t(o),n&&Object.assign(e,n),Object.freeze(e)}function ie(e,t){return go((r,o)=>{
let s=e(o);try{return s.update(r).digest()}catch(i){throw s.destroy(),i}},e,t)}function Cn(e=32){it(e,"bytesLength");let t=typeof globalThis=="object"?globalThis.crypto:null;if(typeof t?.getRandomValues!=
"function")throw new Error("crypto.getRandomValues must be defined");if(e>65536)throw new RangeError(`"bytesLength" expe\
cted <= 65536, got ${e}`);return t.getRandomValues(new Uint8Array(e))}var Hn=e=>({oid:Uint8Array.from([6,9,96,134,72,1,101,
3,4,2,e])});var Wn=(()=>{let e="0123456789abcdefea489fd61c02b753b8c052fdae3671947931dcbe265a40f8905724afe1bc683d2c6a0b834d75fe19c51f\
ed4a0763928bdb7ec13950f4862a6fe9b308c2d714a5a2847615fb9e3cd0",t=new Uint8Array(256);for(let n=0;n<256;n++)t[n]=parseInt(
e[n%160],16);return t})();var xo=e=>e/2**32|0,Eo=e=>e>>>0;function Gn(e,t,n,r){let o=xo(n),s=Eo(n);e.setUint32(t,r?s:o,r),e.setUint32(t+4,r?o:s,r)}var ae=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(t,n,r,o){
it(t,"blockLen"),it(n,"outputLen"),it(r,"padOffset"),$n(o,"isLE"),this.blockLen=t,this.outputLen=n,this.padOffset=r,this.
isLE=o,this.buffer=new Uint8Array(t),this.view=Le(this.buffer)}update(t){St(this),nt(t);let{view:n,buffer:r,blockLen:o}=this,
s=t.length,i=!1;for(let c=0;c<s;){let d=Math.min(o-this.pos,s-c);if(d===o){if(s-c<2*o&&t.byteLength-c>=o){r.set(s===o?t:
t.subarray(c,c+o)),this.process(n,0),r.fill(0),c+=o,i=!0;continue}let l=Le(t);for(;o<=s-c;c+=o)this.process(l,c);i=!0;continue}
r.set(c===0&&d===s?t:t.subarray(c,c+d),this.pos),this.pos+=d,c+=d,this.pos===o&&(this.process(n,0),this.pos=0,i=!0)}return this.
length+=t.length,i&&this.roundClean(),this}digestInto(t){St(this),te(t,this),this.finished=!0;let{buffer:n,view:r,blockLen:o,
isLE:s}=this,{pos:i}=this;n[i++]=128,n.fill(0,i),this.padOffset>o-i&&(this.process(r,0),n.fill(0)),Gn(r,o-8,this.length*
8,s),this.process(r,0),this.roundClean();let c=this.outputLen,d=c/4,l=this.get();if(c%4||d>l.length)throw new Error("inv\
alid outputLen");for(let u=0,h=0;u<d;u++,h+=4){let p=l[u];s?(t[h]=p,t[h+1]=p>>>8,t[h+2]=p>>>16,t[h+3]=p>>>24):(t[h]=p>>>
24,t[h+1]=p>>>16,t[h+2]=p>>>8,t[h+3]=p)}}digest(){let{buffer:t,outputLen:n}=this;this.digestInto(t);let r=t.slice(0,n);return this.
destroy(),r}_cloneIntoMeta(t){let{buffer:n,length:r,finished:o,destroyed:s,pos:i}=this;return t.destroyed=s,t.finished=o,
t.length=r,t.pos=i,i&&t.buffer.set(n),t}clone(){return this._cloneInto()}};var Ue=Uint32Array.from([1779033703,4089235720,3144134277,2227873595,1013904242,4271175723,2773480762,1595750129,1359893119,
2917565137,2600822924,725511199,528734635,4215389547,1541459225,327033209]);var Ao=["dkLen","key","salt","personalization"],Q=Int32Array.from([4089235720,1779033703,2227873595,3144134277,4271175723,
1013904242,1595750129,2773480762,2917565137,1359893119,725511199,2600822924,4215389547,528734635,327033209,1541459225]),
To=(()=>{let e=new Uint8Array(192);for(let t=0;t<192;t++)e[t]=Wn[t]<<1;return e})(),ce=Mn;function Bo(e,t={},n,r,o){if(it(
n),e<=0||e>n)throw new Error('"dkLen" must be 1..'+n+", got "+e);let{key:s,salt:i,personalization:c}=t;if(s!==void 0&&(nt(
s,void 0,"key"),s.length<1||s.length>n))throw new Error('"key" expected to be undefined or of length=1..'+n);i!==void 0&&
nt(i,r,"salt"),c!==void 0&&nt(c,o,"personalization")}var $e=class{S;buffer;buffer32;words;finished=!1;destroyed=!1;length=0;pos=0;blockLen;outputLen;canXOF=!1;constructor(t,n,r){
it(t),it(n),this.blockLen=t,this.outputLen=n,this.buffer=new Uint8Array(t),this.words=r||Uint32Array,this.buffer32=new this.
words(this.buffer.buffer,0,t>>>2)}update(t){St(this),nt(t);let{blockLen:n,buffer:r,buffer32:o}=this,s=t.length,i=t.byteOffset,
c=t.buffer;for(let d=0;d<s;){this.pos===n&&(ce(o),this.compress(o,0,!1),ce(o),this.pos=0);let l=Math.min(n-this.pos,s-d),
u=i+d;if(ne&&l===n&&!(u%4)&&d+l<s){let h=new this.words(c,u,Math.floor((s-d)/4));for(let p=0;d+n<s;p+=o.length,d+=n)this.
length+=n,this.compress(h,p,!1);continue}r.set(d===0&&l===s?t:t.subarray(d,d+l),this.pos),this.pos+=l,this.length+=l,d+=
l}return this}digestInto(t){if(St(this),te(t,this),t.byteOffset&3)throw new RangeError('"output" expected 4-byte aligned\
 byteOffset, got '+t.byteOffset);let{pos:n,buffer32:r}=this;this.finished=!0,this.buffer.fill(0,n),ce(r),this.compress(r,
0,!0),ce(r);let o=this.get(),s=t===this.buffer?r:ee(t),i=Math.floor(this.outputLen/4);for(let u=0;u<i;u++)s[u]=re(o[u]);
let c=this.outputLen%4;if(!c)return;let d=i*4,l=o[i];for(let u=0;u<c;u++)t[d+u]=l>>>8*u}digest(){let{buffer:t,outputLen:n}=this;
this.digestInto(t);let r=t.slice(0,n);return this.destroy(),r}_cloneInto(t){let{buffer:n,length:r,finished:o,destroyed:s,
outputLen:i,pos:c}=this;return t||=new this.constructor({dkLen:i}),this.S&&t.S.set(this.S),t.buffer.set(n),t.destroyed=s,
t.finished=o,t.length=r,t.pos=c,t.outputLen=i,t}clone(){return this._cloneInto()}},qe=class extends $e{S=Q.slice();constructor(t={}){
t=Dn({},t,"opts",Ao);let n=t.dkLen===void 0?64:t.dkLen;super(128,n,Int32Array),Bo(n,t,64,16,16);let{key:r,personalization:o,
salt:s}=t,i=0;r!==void 0&&(nt(r,void 0,"key"),i=r.length);let c=this.S;if(c[0]^=this.outputLen|i<<8|65536|1<<24,s!==void 0){
let d=ee(Ne(s));for(let l=0;l<4;l++)c[8+l]^=re(d[l])}if(o!==void 0){let d=ee(Ne(o));for(let l=0;l<4;l++)c[12+l]^=re(d[l])}
if(r!==void 0){let d=new Uint8Array(this.blockLen);d.set(r),this.update(d),gt(d)}}get(){return this.S}compress(t,n,r){let o=this.
length,s=this.S,i=s[0],c=s[1],d=s[2],l=s[3],u=s[4],h=s[5],p=s[6],T=s[7],S=s[8],I=s[9],E=s[10],U=s[11],q=s[12],A=s[13],y=s[14],
w=s[15],b=Q[0],L=Q[1],_=Q[2],k=Q[3],R=Q[4],j=Q[5],v=Q[6],P=Q[7],$=Q[8]^(o|0),M=Q[9]^(o/4294967296|0),m=Q[10],x=Q[11],B=r?
~Q[12]:Q[12],O=r?~Q[13]:Q[13],F=Q[14],C=Q[15],f=0,a=0,g=0,V=To;for(let Y=0;Y<192;Y+=16)g=V[Y],a=i+S|0,f=+(a>>>0<i>>>0),i=
a+t[n+g]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+I|0)+t[n+g+1]|0)+f|0,f=M^c,a=$^i,M=a,$=f,a=b+$|0,L=(L+M|0)+ +(a>>>0<b>>>0)|0,b=a,
f=I^L,a=S^b,I=f>>>24|a<<8,S=f<<8|a>>>24,g=V[Y+1],a=i+S|0,f=+(a>>>0<i>>>0),i=a+t[n+g]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+I|0)+
t[n+g+1]|0)+f|0,f=M^c,a=$^i,M=f>>>16|a<<16,$=f<<16|a>>>16,a=b+$|0,L=(L+M|0)+ +(a>>>0<b>>>0)|0,b=a,f=I^L,a=S^b,I=f<<1|a>>>
31,S=f>>>31|a<<1,g=V[Y+2],a=d+E|0,f=+(a>>>0<d>>>0),d=a+t[n+g]|0,f=f+ +(d>>>0<a>>>0)|0,l=((l+U|0)+t[n+g+1]|0)+f|0,f=x^l,a=
m^d,x=a,m=f,a=_+m|0,k=(k+x|0)+ +(a>>>0<_>>>0)|0,_=a,f=U^k,a=E^_,U=f>>>24|a<<8,E=f<<8|a>>>24,g=V[Y+3],a=d+E|0,f=+(a>>>0<d>>>
0),d=a+t[n+g]|0,f=f+ +(d>>>0<a>>>0)|0,l=((l+U|0)+t[n+g+1]|0)+f|0,f=x^l,a=m^d,x=f>>>16|a<<16,m=f<<16|a>>>16,a=_+m|0,k=(k+
x|0)+ +(a>>>0<_>>>0)|0,_=a,f=U^k,a=E^_,U=f<<1|a>>>31,E=f>>>31|a<<1,g=V[Y+4],a=u+q|0,f=+(a>>>0<u>>>0),u=a+t[n+g]|0,f=f+ +(u>>>
0<a>>>0)|0,h=((h+A|0)+t[n+g+1]|0)+f|0,f=O^h,a=B^u,O=a,B=f,a=R+B|0,j=(j+O|0)+ +(a>>>0<R>>>0)|0,R=a,f=A^j,a=q^R,A=f>>>24|a<<
8,q=f<<8|a>>>24,g=V[Y+5],a=u+q|0,f=+(a>>>0<u>>>0),u=a+t[n+g]|0,f=f+ +(u>>>0<a>>>0)|0,h=((h+A|0)+t[n+g+1]|0)+f|0,f=O^h,a=
B^u,O=f>>>16|a<<16,B=f<<16|a>>>16,a=R+B|0,j=(j+O|0)+ +(a>>>0<R>>>0)|0,R=a,f=A^j,a=q^R,A=f<<1|a>>>31,q=f>>>31|a<<1,g=V[Y+
6],a=p+y|0,f=+(a>>>0<p>>>0),p=a+t[n+g]|0,f=f+ +(p>>>0<a>>>0)|0,T=((T+w|0)+t[n+g+1]|0)+f|0,f=C^T,a=F^p,C=a,F=f,a=v+F|0,P=
(P+C|0)+ +(a>>>0<v>>>0)|0,v=a,f=w^P,a=y^v,w=f>>>24|a<<8,y=f<<8|a>>>24,g=V[Y+7],a=p+y|0,f=+(a>>>0<p>>>0),p=a+t[n+g]|0,f=f+
+(p>>>0<a>>>0)|0,T=((T+w|0)+t[n+g+1]|0)+f|0,f=C^T,a=F^p,C=f>>>16|a<<16,F=f<<16|a>>>16,a=v+F|0,P=(P+C|0)+ +(a>>>0<v>>>0)|
0,v=a,f=w^P,a=y^v,w=f<<1|a>>>31,y=f>>>31|a<<1,g=V[Y+8],a=i+E|0,f=+(a>>>0<i>>>0),i=a+t[n+g]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+
U|0)+t[n+g+1]|0)+f|0,f=C^c,a=F^i,C=a,F=f,a=R+F|0,j=(j+C|0)+ +(a>>>0<R>>>0)|0,R=a,f=U^j,a=E^R,U=f>>>24|a<<8,E=f<<8|a>>>24,
g=V[Y+9],a=i+E|0,f=+(a>>>0<i>>>0),i=a+t[n+g]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+U|0)+t[n+g+1]|0)+f|0,f=C^c,a=F^i,C=f>>>16|a<<
16,F=f<<16|a>>>16,a=R+F|0,j=(j+C|0)+ +(a>>>0<R>>>0)|0,R=a,f=U^j,a=E^R,U=f<<1|a>>>31,E=f>>>31|a<<1,g=V[Y+10],a=d+q|0,f=+(a>>>
0<d>>>0),d=a+t[n+g]|0,f=f+ +(d>>>0<a>>>0)|0,l=((l+A|0)+t[n+g+1]|0)+f|0,f=M^l,a=$^d,M=a,$=f,a=v+$|0,P=(P+M|0)+ +(a>>>0<v>>>
0)|0,v=a,f=A^P,a=q^v,A=f>>>24|a<<8,q=f<<8|a>>>24,g=V[Y+11],a=d+q|0,f=+(a>>>0<d>>>0),d=a+t[n+g]|0,f=f+ +(d>>>0<a>>>0)|0,l=
((l+A|0)+t[n+g+1]|0)+f|0,f=M^l,a=$^d,M=f>>>16|a<<16,$=f<<16|a>>>16,a=v+$|0,P=(P+M|0)+ +(a>>>0<v>>>0)|0,v=a,f=A^P,a=q^v,A=
f<<1|a>>>31,q=f>>>31|a<<1,g=V[Y+12],a=u+y|0,f=+(a>>>0<u>>>0),u=a+t[n+g]|0,f=f+ +(u>>>0<a>>>0)|0,h=((h+w|0)+t[n+g+1]|0)+f|
0,f=x^h,a=m^u,x=a,m=f,a=b+m|0,L=(L+x|0)+ +(a>>>0<b>>>0)|0,b=a,f=w^L,a=y^b,w=f>>>24|a<<8,y=f<<8|a>>>24,g=V[Y+13],a=u+y|0,
f=+(a>>>0<u>>>0),u=a+t[n+g]|0,f=f+ +(u>>>0<a>>>0)|0,h=((h+w|0)+t[n+g+1]|0)+f|0,f=x^h,a=m^u,x=f>>>16|a<<16,m=f<<16|a>>>16,
a=b+m|0,L=(L+x|0)+ +(a>>>0<b>>>0)|0,b=a,f=w^L,a=y^b,w=f<<1|a>>>31,y=f>>>31|a<<1,g=V[Y+14],a=p+S|0,f=+(a>>>0<p>>>0),p=a+t[n+
g]|0,f=f+ +(p>>>0<a>>>0)|0,T=((T+I|0)+t[n+g+1]|0)+f|0,f=O^T,a=B^p,O=a,B=f,a=_+B|0,k=(k+O|0)+ +(a>>>0<_>>>0)|0,_=a,f=I^k,
a=S^_,I=f>>>24|a<<8,S=f<<8|a>>>24,g=V[Y+15],a=p+S|0,f=+(a>>>0<p>>>0),p=a+t[n+g]|0,f=f+ +(p>>>0<a>>>0)|0,T=((T+I|0)+t[n+g+
1]|0)+f|0,f=O^T,a=B^p,O=f>>>16|a<<16,B=f<<16|a>>>16,a=_+B|0,k=(k+O|0)+ +(a>>>0<_>>>0)|0,_=a,f=I^k,a=S^_,I=f<<1|a>>>31,S=
f>>>31|a<<1;s[0]^=i^b,s[1]^=c^L,s[2]^=d^_,s[3]^=l^k,s[4]^=u^R,s[5]^=h^j,s[6]^=p^v,s[7]^=T^P,s[8]^=S^$,s[9]^=I^M,s[10]^=E^
m,s[11]^=U^x,s[12]^=q^B,s[13]^=A^O,s[14]^=y^F,s[15]^=w^C}destroy(){this.destroyed=!0,gt(this.buffer32,this.S)}},Vn=ie(e=>new qe(
e));function Oo(e,t,n){e[t]=n>>>24,e[t+1]=n>>>16,e[t+2]=n>>>8,e[t+3]=n}var Yn=(()=>{let e=new Uint32Array(160),t=BigInt,n=t(2),r=t(3),o=t(2**32);for(let s=2,i=0;i<160;s++){let c=2;for(;s%c;)c++;
if(c<s)continue;let d=t(s)<<t(192),l=t(Math.ceil(Math.cbrt(s)*2**40))<<t(24),u;do u=l,l=(n*u+d/(u*u))/r;while(l<u);e[i++]=
Number(u/o),e[i++]=Number(u%o)}return e})(),fe=new Uint32Array(16),ue=new Uint32Array(16),So=new Int32Array(16),Me=!1;function zn(e,t,n){
let r=e[0]|0,o=e[1]|0,s=e[2]|0,i=e[3]|0,c=e[4]|0,d=e[5]|0,l=e[6]|0,u=e[7]|0,h=e[8]|0,p=e[9]|0,T=e[10]|0,S=e[11]|0,I=e[12]|
0,E=e[13]|0,U=e[14]|0,q=e[15]|0;for(let y=0;y<80;y++){let w=y&15;if(y>=16){let m=t[w+1&15],x=n[w+1&15],B=t[w+14&15],O=n[w+
14&15],F=m>>>1^x<<31^m>>>8^x<<24^m>>>7,C=m<<31^x>>>1^m<<24^x>>>8^m<<25^x>>>7,f=B>>>19^O<<13^B<<3^O>>>29^B>>>6,a=B<<13^O>>>
19^B>>>29^O<<3^B<<26^O>>>6,g=n[w+9&15]+n[w]+(C>>>0)+(a>>>0);t[w]=t[w+9&15]+t[w]+F+f+(g/2**32|0),n[w]=g}let b=h>>>14^p<<18^
h>>>18^p<<14^h<<23^p>>>9,L=h<<18^p>>>14^h<<14^p>>>18^h>>>9^p<<23,_=(q>>>0)+Yn[2*y+1]+n[w]+((E^p&(S^E))>>>0)+(L>>>0),k=U+
Yn[2*y]+t[w]+(I^h&(T^I))+b,R=r>>>28^o<<4^r<<30^o>>>2^r<<25^o>>>7,j=r<<4^o>>>28^r>>>2^o<<30^r>>>7^o<<25,v=r&s^c&(r^s),P=o&
i^d&(o^i);U=I,q=E,I=T,E=S,T=h,S=p;let $=(u>>>0)+_;h=l+k+($/2**32|0)|0,p=$|0,l=c,u=d,c=s,d=i,s=r,i=o;let M=_+(j>>>0)+(P>>>
0);r=k+R+v+(M/2**32|0)|0,o=M|0}let A=(e[1]>>>0)+(o>>>0);e[0]+=r+(A/2**32|0),e[1]=A,A=(e[3]>>>0)+(i>>>0),e[2]+=s+(A/2**32|
0),e[3]=A,A=(e[5]>>>0)+(d>>>0),e[4]+=c+(A/2**32|0),e[5]=A,A=(e[7]>>>0)+(u>>>0),e[6]+=l+(A/2**32|0),e[7]=A,A=(e[9]>>>0)+(p>>>
0),e[8]+=h+(A/2**32|0),e[9]=A,A=(e[11]>>>0)+(S>>>0),e[10]+=T+(A/2**32|0),e[11]=A,A=(e[13]>>>0)+(E>>>0),e[12]+=I+(A/2**32|
0),e[13]=A,A=(e[15]>>>0)+(q>>>0),e[14]+=U+(A/2**32|0),e[15]=A}function Zn(e,t,n){if(n+4<=t)return e[n]<<24|e[n+1]<<16|e[n+
2]<<8|e[n+3];let r=0;for(let o=0;o<4&&n+o<=t;o++)r|=(n+o<t?e[n+o]:128)<<24-8*o;return r}function jo(e,t,n,r,o,s,i){o.set(
n);let c=t<112?128:256;for(let l=0;l<c;l+=128){for(let u=0;u<16;u++)s[u]=Zn(e,t,l+u*8),i[u]=Zn(e,t,l+u*8+4);l+128===c&&(i[15]=
t*8),zn(o,s,i)}let d=new Uint8Array(r);for(let l=0;l<r;l+=4)Oo(d,l,o[l>>>2]);return d}function Ro(e,t,n,r){let o=!Me,s=o?
So:new Int32Array(16),i=o?fe:new Uint32Array(16),c=o?ue:new Uint32Array(16);o&&(Me=!0);try{return jo(e,t,n,r,s,i,c)}finally{
gt(s,i,c),o&&(Me=!1)}}function Io(e,t){let n=e.outputLen;return Pe(e,239,(r,o)=>Ro(r,o,t,n))}var Fe=class extends ae{S;constructor(t,n){
super(128,t,16,!1),this.S=new Int32Array(n)}get(){return this.S}_cloneInto(t){return(t||=new this.constructor).S.set(this.
S),this._cloneIntoMeta(t)}process(t,n){for(let r=0;r<16;r++,n+=8)fe[r]=t.getUint32(n),ue[r]=t.getUint32(n+4);zn(this.S,fe,
ue)}roundClean(){gt(fe,ue)}destroy(){this.destroyed=!0,gt(this.buffer,this.S)}},De=class extends Fe{constructor(){super(
64,Ue)}};var Ce=Io(ie(()=>new De,Hn(3)),Ue);function de(...e){return Vn(Tt(e),{dkLen:32})}var xt=0,Xn=1;function Kn(e){let t=e.getKeyScheme();if(t!=="ED25519")throw new TypeError(`The ledger accepts only Ed2551\
9 keys, not ${t}.`);return Tn(de(Uint8Array.of(xt),e.getPublicKey().toRawBytes()))}var He=64,ht=class{#e=new Ot;#t=0;#n=0;reserveSpace(t,n){return this.#r(10).u64(t).u32(n),this.#n++}registerBlob(t,n,r,o,s){
return this.#r(20,t).blobId(n).fixed(r).u64(o).u8(Xn).bool(s),this.#n++}extendBlob(t,n){this.#r(22,t).u32(n)}deleteBlob(t){
this.#r(24,t)}burnBlob(t){this.#r(25,t)}setAttribute(t,n,r){this.#r(29,t).string(n).string(r)}shareBlob(t){return this.#r(
32,t),this.#n++}fundSharedBlob(t,n){this.#r(33,t).u64(n)}stake(t,n){return this.#r(90,t).u64(n),this.#n++}requestWithdrawal(t){
this.#r(91,t)}withdrawStake(t){this.#r(92,t)}voteWithStake(t,n,r){this.#r(119,t).objectId(n).bool(r)}toBytes({networkId:t,
sender:n,nonce:r,expiryEpoch:o,maxFee:s}){let i=new Ot().u8(s===void 0?1:2);return i.objectId(t).objectId(n).u64(r).u32(
o).uleb(this.#t).fixed(this.#e.toBytes()),(s===void 0?i:i.u64(s)).toBytes()}async sign(t,n){let r=this.toBytes(t),o=de(Vt(
"walrus-cloud/tx/1"),r),s=await n.sign(o);if(s.length!==64)throw new TypeError(`The signer returned ${s.length} bytes, b\
ut an Ed25519 signature has 64.`);let i=new Ot().fixed(r).u8(xt).fixed(s).fixed(n.getPublicKey().toRawBytes()).toBytes();
return{digest:o,bytes:i}}#r(t,n){this.#t++;let r=this.#e.uleb(t);return n===void 0?r:typeof n=="string"?r.u8(0).objectId(
n):r.u8(1).u16(n)}};var _o=10000000n;function Qn(e){let[,t,n=""]=/^(\d{1,10})(?:\.(\d{1,9}))?$/.exec(e.trim())??[];return t===void 0?void 0:
BigInt(t+n.padEnd(9,"0"))}function We(e){let t=(e%Ut).toString().padStart(9,"0").replace(/0+$/,"");return`${e/Ut}${t&&`.${t}`}`}
function ft(e){return e<_o?`${e.toLocaleString("en-US")} FROST`:`${We(e)} WAL`}var vo=N({activation:H(z),leaves:H(z),payout:H(J)}),No=N({reason:H(K),cost:N({storage:J,write:J,other:J}),events:ot(N({fields:vo}))});
async function le(e,t,n){let r={"Content-Type":"application/octet-stream",Accept:"application/json"};return(await e.send(
`v1/ledger/${t}`,{method:"POST",headers:r,body:n})).json(No)}function he({events:e},t){return e.map(n=>n.fields[t]).find(
n=>n!==void 0)}var tt=class extends Error{},Ge="This proposal is closed. Voting ends with the epoch in which a change was proposed.",Ve="\
A stake must be at least 1 WAL.",Ye="This wallet does not have enough WAL.",Lo=new Map([["EStakeBelowThreshold",Ve],["EI\
nsufficientBalance",Ye],["EPoolIsNotActive","This node no longer accepts stake."],["EObjectNotFound","This stake or file\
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
gNetwork","The transaction was signed for another network, so it has no effect here."]]);function jt(e,t){return t&&e===
"EObjectNotFound"?Ge:Lo.get(e)??`The ledger refuses this, for the reason ${e}.`}function Ze(e){return e instanceof Z&&e.
code==="Refused"&&/^E[A-Z][a-z]/.test(e.reason??"")?e.reason:void 0}function ze(e){let t=Ze(e);return t!==void 0?jt(t,!1):
e instanceof Z&&e.isTransient?"The gateway cannot be reached from this browser. Try again later.":e instanceof Error?e.message:
String(e)}function yt(e){return e.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,t=>`\\u${t.charCodeAt(0).toString(16).
padStart(4,"0")}`)}function Jn(e){return/^[\w./:-]+$/.test(e)?e:`'${yt(e).replaceAll("'","'\\''")}'`}function Xe(e){return`${e.
slice(0,6)}\u2026${e.slice(-4)}`}var ko=new Map([["stake",Po],["request",Uo],["withdraw",$o],["vote",qo],["extend",Mo],["delete",Fo]]);function tr(e,t){let n=ko.
get(e);if(!n)throw new TypeError(`The wallet has no action ${JSON.stringify(e)}.`);return n(t)}async function Po({gateway:e,
fields:t}){let n=Qn(t.get("amount")??"");if(n===void 0)throw new tt("Enter an amount of WAL, such as 100 or 1.5.");if(n<
Ut)throw new tt(Ve);let r=(await Qt(e)).find(({id:c})=>c===t.get("node"));if(!r)throw new tt("Choose a node.");let o=new ht;
o.stake(r.id,n);let s=/^[A-Za-z][\w.-]*$/.test(r.name),i=`${ft(n)} with ${s?r.name:`\u201C${yt(r.name)}\u201D (${Xe(r.id)}\
)`}`;return{title:`Stake ${i}?`,transaction:o,amount:n,command:["stake","--node",s?r.name:r.id,"--amount",We(n)],done:`Y\
ou have staked ${i}.`,describe:c=>`The stake with node ${Xe(r.id)} earns and votes from epoch ${he(c,"activation")}. Onc\
e it is active, a withdrawal takes up to two epochs.`}}async function er({gateway:e,owner:t,fields:n}){let r=(await Re(e,
t,0)).find(({id:o})=>o===n.get("stake"));if(!r)throw new tt("This wallet no longer has this stake.");return{...r,subject:`${ft(
r.principal)} with ${yt(r.nodeName)}`}}async function Uo(e){let{id:t,node:n,subject:r}=await er(e),o=new ht;return o.requestWithdrawal(
t),{title:`Request the withdrawal of ${r}?`,transaction:o,command:["request-withdraw-stake",n,t],done:`You have requeste\
d the withdrawal of ${r}.`,describe:s=>`The stake stays with its node until epoch ${he(s,"leaves")} begins. You can then\
 withdraw it with its rewards. A request cannot be taken back.`}}async function $o(e){let{id:t,subject:n}=await er(e),r=new ht;
return r.withdrawStake(t),{title:`Withdraw the stake of ${n}?`,transaction:r,command:["withdraw-stake",t],done:`You have\
 withdrawn the stake of ${n}.`,describe:o=>`The wallet receives ${ft(he(o,"payout")??0n)}.`}}async function qo({gateway:e,
owner:t,fields:n}){let r=(await Nn(e,0)).find(({id:u})=>u===n.get("proposal"));if(!r)throw new tt(Ge);let o=(await Re(e,
t,0)).filter(u=>vn(u,r.id));if(o.length===0)throw new tt("This wallet has no active stake that has not voted on this pro\
posal.");let s=o.slice(0,He),i=n.get("side")==="for"?"for":"against",c=new ht;for(let u of s)c.voteWithStake(u.id,r.id,i===
"for");let d=ft(s.reduce((u,h)=>u+h.principal,0n)),l=o.length>s.length?` One transaction holds ${He} stakes, so vote aga\
in with the others.`:"";return{title:`Vote ${i} \u201C${yt(r.title)}\u201D?`,transaction:c,isVote:!0,command:["vote",r.id,
`--${i}`],done:`You have voted ${i} with ${d}.${l}`,describe:()=>`${yt(r.details)} Your ${d} count ${i} it, whatever the\
ir nodes vote. A vote is final.${l}`}}async function Mo({gateway:e,fields:t}){let n=t.get("epochs")?.trim()??"";if(!/^[1-9]\d{0,5}$/.
test(n))throw new tt("Enter a whole number of epochs.");let r=Oe(t.get("object")??""),{blobId:o,storage:s}=await _e(e,r,
void 0),i=new ht;i.extendBlob(r,Number(n));let c=s.endEpoch+Number(n);return{title:`Extend this file by ${n} ${n==="1"?"\
epoch":"epochs"}?`,transaction:i,command:["extend","--blob-obj-id",r,"--epochs-extended",n],done:`The file is now stored\
 until epoch ${c} begins.`,describe:()=>`Blob ${o} then expires when epoch ${c} begins, instead of epoch ${s.endEpoch}.`}}
async function Fo({gateway:e,fields:t}){let n=Oe(t.get("object")??""),{blobId:r}=await _e(e,n,void 0),o=new ht;return o.
deleteBlob(n),{title:"Delete this file?",transaction:o,command:["delete","--object-ids",n],done:"You have deleted the fi\
le.",describe:()=>`Your copy of blob ${r} is deleted, and nothing is refunded. Copies that others have stored stay reada\
ble.`}}var pe=class{closed;#e=D("h2",{id:"wallet-question"},"One moment");#t=D("div",{});#n=D("p",{role:"status"});#r=Bt("Cance\
l",()=>this.#o.close());#s=D("div",{className:"buttons"},this.#r);#o=D("dialog",{className:"wallet"},this.#e,this.#t,this.#n,
this.#s);constructor(){this.#o.setAttribute("aria-labelledby",this.#e.id),this.closed=new Promise(t=>this.#o.addEventListener(
"close",()=>t())).then(()=>this.#o.remove()),document.body.append(this.#o),this.#o.showModal(),this.#r.focus()}ask(t,{effect:n,
costs:r},o){let s=r.map(([d,l])=>D("div",{},D("dt",{},d),D("dd",{},l))),i=D("button",{type:"button",className:"link",title:"\
Copy the command"},"Copy");i.dataset.copy=o,this.#e.textContent=t,this.#t.replaceChildren(D("p",{id:"wallet-effect"},n),
D("dl",{className:"facts"},...s),D("p",{className:"quiet"},"The same with the command:",i),D("pre",{},o)),this.#o.setAttribute(
"aria-describedby","wallet-effect");let c=new Promise(d=>{let u=Bt("Confirm",({detail:h})=>{h>1||(u.disabled=!0,this.#r.
textContent="Close",this.#r.focus(),d(!0))},"button filled");this.#s.append(u)});return Promise.race([c,this.closed.then(
()=>!1)])}showProgress(t){this.#n.textContent=t}showOutcome({isDone:t,text:n}){this.#e.textContent=t===void 0?"Outcome u\
nknown":t?"Done":"Not done",this.#t.replaceChildren(),this.#o.removeAttribute("aria-describedby"),this.#n.textContent=n,
this.#r.textContent="Close",this.#s.querySelector(".filled")?.remove()}};function me(e,t,n=()=>{}){if(!Array.isArray(e))throw new TypeError(`"${t}" expected array, got type=${typeof e}`);for(let r=0;r<
e.length;r++)n(e[r],`${t}[${r}]`);return e}var rt=(e,t,n)=>nt(e,t,n),Rt=it;function mt(e,t="object"){if(e===null||typeof e!="object"||Array.isArray(e)||ArrayBuffer.isView(e)||Object.prototype.toString.
call(e)!=="[object Object]")throw new TypeError(t==="object"?"expected valid options object":`"${t}" expected object, go\
t type=${typeof e}`);return e}var nr=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function W(e,t){let n=e;if(nr(n,t))
return e[t];if(t in n){for(let r=Object.getPrototypeOf(n);r!==null;r=Object.getPrototypeOf(r))if(nr(r,t)){if(r===Object.
prototype)return;throw new TypeError(`param "${String(t)}" is invalid: expected own property`)}}}function Et(e,t){if(typeof e!=
"function")throw new TypeError(`"${t}" is invalid: expected function, got ${typeof e}`);return e}var or=oe,Ke=(...e)=>ke(
...e),sr=e=>se(e),qt=Jt,Qe=e=>Cn(e),ye=BigInt(0),rr=BigInt(1),Do=e=>e?`"${e}" `:"";function ct(e,t=""){if(typeof e!="boo\
lean")throw new TypeError(Do(t)+"expected boolean, got type="+typeof e);return e}function Co(e){if(typeof e=="bigint"){if(!wt(
e))throw new RangeError("positive bigint expected, got "+e)}else Rt(e);return e}function Mt(e,t=""){if(typeof e!="number"){
let n=t&&`"${t}" `;throw new TypeError(n+"expected number, got type="+typeof e)}if(!Number.isSafeInteger(e)){let n=t&&`"${t}\
" `;throw new RangeError(n+"expected safe integer, got "+e)}}function ir(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);return e===""?ye:BigInt("\
0x"+e)}function we(e){return ir(oe(e))}function It(e){return ir(oe(bt(nt(e)).reverse()))}function Je(e,t){if(it(t),t===0)
throw new Error("zero output length is invalid");e=Co(e);let n=t*2,r=e.toString(16);if(r.length>n)throw new RangeError("\
number is too large");return se(r.padStart(n,"0"))}function ar(e,t){return Je(e,t).reverse()}function bt(e){return Uint8Array.from(rt(e))}function wt(e){return typeof e=="bigint"&&ye<=e}function tn(e,t,n){return wt(e)&&wt(t)&&wt(n)&&t<=e&&e<n}function en(e,t,n,r){
if(!tn(t,n,r))throw new RangeError("expected valid "+e+": "+n+" <= n < "+r+", got "+t)}function nn(e){if(e<ye)throw new Error(
"expected non-negative bigint, got "+e);return e===ye?0:e.toString(2).length}var cr=e=>(Rt(e,"n"),(rr<<BigInt(e))-rr);function dt(e,t={},n={},r="object"){mt(e,r),mt(t,"fields"),mt(n,"optFields");function o(i,c,d){let l=r==="object"?`param\
 "${String(i)}"`:`"${r}.${String(i)}"`,u;if(!d&&c==="function")u=e[i];else try{u=W(e,i)}catch{throw new TypeError(`${l} \
is invalid: expected own property`)}if(d&&u===void 0)return;let h=typeof u;if(h!==c||u===null)throw new TypeError(`${l} \
is invalid: expected ${c}, got ${h}`)}let s=(i,c)=>Object.entries(i).forEach(([d,l])=>o(d,l,c));s(t,!1),s(n,!0)}var et=BigInt(0),G=BigInt(1),At=BigInt(2),dr=BigInt(3),rn=BigInt(4),lr=BigInt(5),Ho=BigInt(7),hr=BigInt(8),Wo=BigInt(9),
Go=BigInt(15),pr=BigInt(16),Vo=BigInt("0x10000000000000000");function X(e,t){if(t<=et)throw new Error("mod: expected pos\
itive modulus, got "+t);let n=e%t;return n>=et?n:t+n}function Yo(e,t,n){if(n<=G)throw new Error("pow: expected modulus >\
 1, got "+n);if(typeof t!="bigint")throw new TypeError("invalid exponent: expected bigint, got "+typeof t);if(t<et)throw new Error(
"invalid exponent, negatives unsupported");if(t===et)return G;if(t===G)return e;let r=e%n;if(r<et&&(r+=n),t<Vo){let c=G;
for(;t>et;)t&G&&(c=c*r%n),r=r*r%n,t>>=G;return c}let o=[];for(;t>et;)o.push(Number(t&Go)),t>>=rn;let s=new Array(16);s[0]=
G,s[1]=r;for(let c=2;c<16;c++)s[c]=s[c-1]*r%n;let i=s[o[o.length-1]];for(let c=o.length-2;c>=0;c--){i=i*i%n,i=i*i%n,i=i*
i%n,i=i*i%n;let d=o[c];d!==0&&(i=i*s[d]%n)}return i}function ut(e,t,n){if(n<=G)throw new Error("pow2: expected modulus >\
 1, got "+n);if(t<et)throw new Error("pow2: expected non-negative exponent, got "+t);let r=e;for(;t-- >et;)r*=r,r%=n;return r}
function fr(e,t){if(e===et)throw new Error("invert: expected non-zero number");if(t<=G)throw new Error("invert: expected\
 modulus > 1, got "+t);let n=X(e,t),r=t,o=et,s=G;for(;n!==et;){let c=r/n,d=r-n*c,l=o-s*c;r=n,n=d,o=s,s=l}if(r!==G)throw new Error(
"invert: does not exist");return X(o,t)}function on(e,t,n){let r=e;if(!r.eql(r.sqr(t),n))throw new Error("Cannot find square root")}function sn(e,t){if((e&G)===
et)throw new Error(t+": expected odd modulus, got "+e)}function yr(e,t){let n=e,r=(n.ORDER+G)/rn,o=n.pow(t,r);return on(
n,o,t),o}function Zo(e,t){let n=e,r=(n.ORDER-lr)/hr,o=n.mul(t,At),s=n.pow(o,r),i=n.mul(t,s),c=n.mul(n.mul(i,At),s),d=n.mul(
i,n.sub(c,n.ONE));return on(n,d,t),d}function zo(e){let t=xe(e),n=mr(e),r=n(t,t.neg(t.ONE)),o=n(t,r),s=n(t,t.neg(r)),i=(e+
Ho)/pr;return((c,d)=>{let l=c,u=l.pow(d,i),h=l.mul(u,r),p=l.mul(u,o),T=l.mul(u,s),S=l.eql(l.sqr(h),d),I=l.eql(l.sqr(p),d);
u=l.cmov(u,h,S),h=l.cmov(T,p,I);let E=l.eql(l.sqr(h),d),U=l.cmov(u,h,E);return on(l,U,d),U})}function mr(e){if(e<dr)throw new Error(
"sqrt is not defined for small field");sn(e,"tonelliShanks");let t=e-G,n=0;for(;t%At===et;)t/=At,n++;let r=At,o=xe(e);for(;Ft(
o,r)===1;)if(r++>1e3)throw new Error("Cannot find square root: probably non-prime P");if(n===1)return yr;let s=o.pow(r,t),
i=(t+G)/At;return function(d,l){let u=d;if(u.is0(l))return l;if(Ft(u,l)!==1)throw new Error("Cannot find square root");let h=n,
p=u.mul(u.ONE,s),T=u.pow(l,t),S=u.pow(l,i);for(;!u.eql(T,u.ONE);){if(u.is0(T))throw new Error("Cannot find square root: \
probably non-prime P");let I=1,E=u.sqr(T);for(;!u.eql(E,u.ONE);)if(I++,E=u.sqr(E),I===h)throw new Error("Cannot find squ\
are root");let U=G<<BigInt(h-I-1),q=u.pow(p,U);h=I,p=u.sqr(q),T=u.mul(T,p),S=u.mul(S,q)}return S}}function Xo(e){return sn(
e,"Fp.sqrt"),e%rn===dr?yr:e%hr===lr?Zo:e%pr===Wo?zo(e):mr(e)}var wr=(e,t)=>(X(e,t)&G)===G,Ko=["create","isValid","is0","\
neg","inv","sqrt","sqr","eql","add","sub","mul","pow","div","addN","subN","mulN","sqrN"];function _t(e){if(mt(e,"field"),
typeof e.ORDER!="bigint")throw new TypeError('param "ORDER" is invalid: expected bigint, got '+typeof e.ORDER);Mt(e.BYTES,
"BYTES"),Mt(e.BITS,"BITS");for(let t of Ko)Et(e[t],"field."+t);if(e.BYTES<1||e.BITS<1)throw new Error("invalid field: ex\
pected BYTES/BITS > 0");if(e.ORDER<=G)throw new Error("invalid field: expected ORDER > 1, got "+e.ORDER);return e}function ge(e,t,n=!1){_t(e),me(t,"nums"),ct(n,"passZero");let r=e,o=new Array(t.length).fill(n?r.ZERO:void 0),s=t.reduce(
(c,d,l)=>r.is0(d)?c:(o[l]=c,r.mul(c,d)),r.ONE),i=r.inv(s);return t.reduceRight((c,d,l)=>r.is0(d)?c:(o[l]=r.mul(c,o[l]),r.
mul(c,d)),i),o}function Ft(e,t){_t(e);let n=e;sn(n.ORDER,"FpLegendre");let r=(n.ORDER-G)/At,o=n.pow(t,r),s=n.eql(o,n.ONE),i=n.eql(o,n.ZERO),
c=n.eql(o,n.neg(n.ONE));if(!s&&!i&&!c)throw new Error("invalid Legendre symbol result");return s?1:i?0:-1}function Qo(e,t){if(t!==void 0&&Rt(t),e<=et)throw new Error("invalid n length: expected positive n, got "+e);if(t!==void 0&&
t<1)throw new Error("invalid n length: expected positive bit length, got "+t);let n=nn(e);if(t!==void 0&&t<n)throw new Error(
`invalid n length: expected nBitLength (${t}) >= bitLen(n) (${n})`);let r=t!==void 0?t:n,o=Math.ceil(r/8);return{nBitLength:r,
nByteLength:o}}var ur=new WeakMap,be=class{ORDER;BITS;BYTES;isLE;ZERO=et;ONE=G;_lengths;_mod;constructor(t,n={}){if(t<=G)
throw new Error("invalid field: expected ORDER > 1, got "+t);let r;this.isLE=!1,dt(n,{},{BITS:"number",sqrt:"function",isLE:"\
boolean",allowedLengths:"object",modFromBytes:"boolean"});let o=W(n,"BITS"),s=W(n,"sqrt"),i=W(n,"isLE"),c=W(n,"allowedLe\
ngths"),d=W(n,"modFromBytes");typeof o=="number"&&(r=o),typeof s=="function"&&Object.defineProperty(this,"sqrt",{value:s,
enumerable:!0}),typeof i=="boolean"&&(this.isLE=i),c&&(this._lengths=Object.freeze(c.slice())),typeof d=="boolean"&&(this.
_mod=d);let{nBitLength:l,nByteLength:u}=Qo(t,r);if(u>2048)throw new Error("invalid field: expected ORDER of <= 2048 byte\
s");this.ORDER=t,this.BITS=l,this.BYTES=u,Object.freeze(this)}create(t){return X(t,this.ORDER)}isValid(t){if(typeof t!="\
bigint")throw new TypeError("invalid field element: expected bigint, got "+typeof t);return et<=t&&t<this.ORDER}is0(t){return t===
et}isValidNot0(t){return!this.is0(t)&&this.isValid(t)}isOdd(t){return(t&G)===G}neg(t){return X(-t,this.ORDER)}eql(t,n){return t===
n}sqr(t){return X(t*t,this.ORDER)}add(t,n){return X(t+n,this.ORDER)}sub(t,n){return X(t-n,this.ORDER)}mul(t,n){return X(
t*n,this.ORDER)}pow(t,n){return Yo(t,n,this.ORDER)}div(t,n){return X(t*fr(n,this.ORDER),this.ORDER)}sqrN(t){return t*t}addN(t,n){
return t+n}subN(t,n){return t-n}mulN(t,n){return t*n}inv(t){return fr(t,this.ORDER)}sqrt(t){let n=ur.get(this);return n||
ur.set(this,n=Xo(this.ORDER)),n(this,t)}toBytes(t){return this.isLE?ar(t,this.BYTES):Je(t,this.BYTES)}fromBytes(t,n=!1){
rt(t),ct(n,"skipValidation");let{_lengths:r,BYTES:o,isLE:s,ORDER:i,_mod:c}=this;if(r){if(t.length<1||!r.includes(t.length)||
t.length>o)throw new Error("Field.fromBytes: expected "+r+" bytes, got "+t.length);let l=new Uint8Array(o);l.set(t,s?0:l.
length-t.length),t=l}if(t.length!==o)throw new Error("Field.fromBytes: expected "+o+" bytes, got "+t.length);let d=s?It(
t):we(t);if(c&&(d=X(d,i)),!n&&!this.isValid(d))throw new Error("invalid field element: outside of range 0..ORDER");return d}invertBatch(t){
return ge(this,t,!0)}cmov(t,n,r){return ct(r,"condition"),r?n:t}};function xe(e,t={}){return Object.freeze(be.prototype),
new be(e,t)}var fn=BigInt(0),Dt=BigInt(1),Jo=BigInt(4),an=16,br=128,ts=5,gr=2**31;function Ct(e){let t=e;if(typeof t!="function")throw new TypeError(
'"Point" expected constructor, got type='+typeof e);Et(t.fromAffine,"Point.fromAffine"),Et(t.fromBytes,"Point.fromBytes"),
Et(t.fromHex,"Point.fromHex"),mt(t.BASE,"Point.BASE"),mt(t.ZERO,"Point.ZERO"),_t(t.Fp),_t(t.Fn)}function Er(e,t){Ct(e),Ar(
t,e);let n=ge(e.Fp,t.map(r=>r.Z));return t.map((r,o)=>e.fromAffine(r.toAffine(n[o])))}function es(e,t,n=1){if(Rt(e,"wind\
owSize"),e<n||e>t)throw new RangeError("invalid window size, expected ["+n+".."+t+"], got W="+e)}function ns(e,t){let n=e*
(4*t+128);if(n>gr)throw new RangeError("invalid window size: table would need ~"+Math.ceil(n/2**20)+" MiB, max "+gr/2**20+
" MiB")}function rs(e,t){if(e!==void 0){Et(e,"randomBytes");try{let n=e(t);if(!qt(n)||n.length!==t)return}catch{return}return e}}
function Ar(e,t){me(e,"points"),e.forEach((n,r)=>{if(!(n instanceof t))throw new Error("invalid point at index "+r)})}function os(e,t,n){
if(!Array.isArray(e))throw new Error("array of scalars expected");e.forEach((r,o)=>{if(!(n===void 0?t.isValid(r):wt(r)&&
r<n))throw new Error("invalid scalar at index "+o)})}var Tr=new WeakMap;function cn(e){return Tr.get(e)||1}function ss(e,t){
let n=e.double(),r=[e];for(let o=1;o<t;o++)r.push(r[o-1].add(n));return r}function is(e,t){let n=2**t,r=n/2,o=BigInt(n-1),
s=[];for(;e>fn;){let i=0;e&Dt&&(i=Number(e&o),i>=r&&(i-=n),e-=BigInt(i)),s.push(i),e>>=Dt}return s}function as(e,t,n){let r=2**
t,o=r/2,s=BigInt(r-1),i=BigInt(t),c=[];for(let d=0;d<n;d++){let l=Number(e&s);e>>=i,l>o&&(l-=r,e+=Dt),c.push(l)}if(e!==fn)
throw new Error("invalid wnaf");return c}function cs(e,t,n){let r=0;for(let s of n)r=Math.max(r,s.length);let o=e;for(let s=r-
1;s>=0;s--){s!==r-1&&(o=o.double());for(let i=0;i<n.length;i++){let c=n[i][s];if(c){let d=t[i][Math.abs(c)-1>>1];o=o.add(
c<0?d.negate():d)}}}return o}var Ee=class{Point;BASE;ZERO;randomBytes;wnafPrecomputes=new WeakMap;baseCanBeBlinded;bits;constructor(t,n){
Ct(t),this.randomBytes=rs(n,an),this.Point=t,this.BASE=t.BASE,this.ZERO=t.ZERO,this.bits=t.Fn.BITS}buildWnafTable(t,n,r){
let o=Math.ceil(r/n)+1,s=2**(n-1),i=[],c=t;for(let d=0;d<o;d++){let l=c;for(let u=0;u<s;u++)i.push(l),l=l.add(c);c=i[i.length-
1].double()}return{W:n,bits:r,windows:o,comp:i}}wnafCachedCT(t,n){let{W:r,windows:o,comp:s}=t,i=2**(r-1),c=as(n,r,o),d=this.
ZERO,l=this.BASE;for(let u=0;u<o;u++){let h=c[u],p=u*i,T=Math.abs(h)-1,S=s[p];for(let E=1;E<i;E++)S=E===T?s[p+E]:S;let I=S.
negate();h===0?l=l.add(s[p]):d=d.add(h<0?I:S)}return{p:d,f:l}}getWnafPrecomputes(t,n,r,o){let s=this.wnafPrecomputes.get(
n),i=s?.find(c=>c.W===t&&c.bits===r);return i||(i=this.buildWnafTable(n,t,r),typeof o=="function"&&(i={...i,comp:o(i.comp)}),
s||(s=[],this.wnafPrecomputes.set(n,s)),s.push(i)),i}assertPoint(t){if(!(t instanceof this.Point))throw new TypeError('"\
point" expected Point instance, got type='+typeof t)}validateMulInput(t,n){if(this.assertPoint(t),!tn(n,Dt,this.Point.Fn.
ORDER))throw new Error("invalid scalar")}runCT(t,n,r,o){let s=cn(t);return s===1?this.fixedWindowCT(t,n,r):this.wnafCachedCT(
this.getWnafPrecomputes(s,t,r,o),n)}mulCT(t,n,r){return this.validateMulInput(t,n),this.runCT(t,n,this.bits,r)}mulCTBlinded(t,n,r){
if(this.validateMulInput(t,n),this.randomBytes===void 0)throw new Error("randomBytes is required for scalar blinding");let o=this.
Point.Fn.BITS+br,s=this.randomBytes(an);if(!qt(s)||s.length!==an)throw new Error("randomBytes returned invalid byte arra\
y");s[0]=s[0]&63|128;let i=n+we(s)*this.Point.Fn.ORDER;return this.runCT(t,i,o,r)}fixedWindowCT(t,n,r){let o=ts,s=1<<o,i=cr(
o),c=new Array(s);c[0]=this.ZERO;for(let u=1;u<s;u++)c[u]=c[u-1].add(t);let d=Math.ceil(r/o),l=this.ZERO;for(let u=d-1;u>=
0;u--){if(u!==d-1)for(let T=0;T<o;T++)l=l.double();let h=Number(n>>BigInt(u*o)&i),p=c[0];for(let T=1;T<s;T++)p=T===h?c[T]:
p;l=l.add(p)}return{p:l,f:l}}shouldBlind(t,n){return this.randomBytes===void 0?!1:n===Dt?!0:t!==this.BASE?!1:(this.baseCanBeBlinded===
void 0&&(this.baseCanBeBlinded=this.mulUnsafe(this.BASE,this.Point.Fn.ORDER).is0()),this.baseCanBeBlinded)}mulSecret(t,n,r,o){
return this.shouldBlind(t,r)?this.mulCTBlinded(t,n,o):this.mulCT(t,n,o)}mulUnsafe(t,n,r){if(this.assertPoint(t),!wt(n))throw new Error(
"invalid scalar");let o=cn(t);if(o===1||n>=this.Point.Fn.ORDER)return fs(this.Point,[t],[n],!0);let s=this.getWnafPrecomputes(
o,t,this.bits,r);return this.wnafCachedCT(s,n).p}setWindowSize(t,n){this.assertPoint(t),es(n,this.bits);let r=Math.ceil(
(this.bits+br)/n)+1;ns(r*2**(n-1),this.Point.Fp.BYTES),Tr.set(t,n),this.wnafPrecomputes.delete(t)}hasWindowSize(t){return cn(
t)!==1}};function fs(e,t,n,r=!1){if(Ct(e),Ar(t,e),ct(r,"allowOversized"),os(n,e.Fn,r?e.Fn.ORDER**Jo:void 0),t.length!==n.
length)throw new Error("arrays of points and scalars must have equal length");let o=t.map(i=>ss(i,4)),s=n.map(i=>is(i,4));
return cs(e.ZERO,o,s)}function xr(e,t,n){if(t){if(t.ORDER!==e)throw new Error("Field.ORDER must match order: Fp == p, Fn == n");return _t(t),t}else
return xe(e,{isLE:n})}function Br(e,t,n={},r){if(e!=="weierstrass"&&e!=="edwards")throw new Error('expected curve type "\
weierstrass" or "edwards"');if(r===void 0&&(r=e==="edwards"),!t||typeof t!="object")throw new Error(`expected valid ${e}\
 CURVE object`);dt(n);let o=e==="weierstrass"?"b":"d",s={};for(let d of["p","n","h","Gx","Gy","a",o]){let l=W(t,d);l!==void 0&&
(s[d]=l)}for(let d of["p","n","h"]){let l=s[d];if(!(wt(l)&&l!==fn))throw new Error(`CURVE.${d} must be positive bigint`)}
let i=xr(s.p,W(n,"Fp"),r),c=xr(s.n,W(n,"Fn"),r);for(let d of["Gx","Gy","a",o])if(!i.isValid(s[d]))throw new Error(`CURVE\
.${d} must be valid field element of CURVE.Fp`);return t=Object.freeze({...t,...s}),{CURVE:t,Fp:i,Fn:c}}function Or(e,t){
return function(r){let o=e(r);return{secretKey:o,publicKey:t(o)}}}var Ae=BigInt(0),Ht=BigInt(1),Te=BigInt(2),us=BigInt(4),Sr=BigInt(8);function ds(e,t,n,r){let o=e.sqr(n),s=e.sqr(r),i=e.
add(e.mul(t.a,o),s),c=e.add(e.ONE,e.mul(t.d,e.mul(o,s)));return e.eql(i,c)}function jr(e,t={}){dt(t,{},{FpFnLE:"boolean"},
"extraOpts");let n=t,r=Br("edwards",e,n,W(n,"FpFnLE")),{Fp:o,Fn:s}=r,i=r.CURVE,{h:c}=i;if(Ft(o,i.a)!==1)throw new Error(
"edwards: CURVE.a must be a square in Fp for complete addition formulas");if(Ft(o,i.d)!==-1)throw new Error("edwards: CU\
RVE.d must be a non-square in Fp for complete addition formulas");dt(n,{},{uvRatio:"function",randomBytes:"function"});let d=W(
n,"randomBytes")??Qe,l=W(n,"uvRatio"),u=Te<<BigInt(o.BYTES*8)-Ht;if(!o.isLE)throw new RangeError("edwards: Fp must be li\
ttle-endian");if(o.ORDER>=u>>Ht)throw new RangeError("edwards: Fp needs a spare top bit for the sign of x, use wider Fp");
function h(A){if(!o.isOdd)throw new Error("Field does not have .isOdd()");return o.isOdd(A)}let p=l===void 0?(A,y)=>{try{
return{isValid:!0,value:o.sqrt(o.div(A,y))}}catch{return{isValid:!1,value:Ae}}}:l;if(!ds(o,i,i.Gx,i.Gy))throw new Error(
"bad curve params: generator point");let T=o.eql(i.a,o.neg(o.ONE))?A=>o.neg(A):o.eql(i.a,o.ONE)?A=>A:A=>o.mul(i.a,A);function S(A,y,w=!1){
let b=w?Ht:Ae;return en("coordinate "+A,y,b,o.ORDER),y}function I(A){if(!(A instanceof E))throw new Error("EdwardsPoint \
expected")}class E{static BASE=new E(i.Gx,i.Gy,o.ONE,o.mul(i.Gx,i.Gy));static ZERO=new E(o.ZERO,o.ONE,o.ONE,o.ZERO);static Fp=o;static Fn=s;X;Y;Z;T;constructor(y,w,b,L){
this.X=S("x",y),this.Y=S("y",w),this.Z=S("z",b,!0),this.T=S("t",L),Object.freeze(this)}static CURVE(){return i}static fromAffine(y){
if(y instanceof E)throw new Error("extended point not allowed");let{x:w,y:b}=y||{};return S("x",w),S("y",b),new E(w,b,o.
ONE,o.mul(w,b))}static fromBytes(y,w=!1){let b=o.BYTES,{a:L,d:_}=i;y=bt(rt(y,b,"point")),ct(w,"zip215");let k=bt(y),R=y[b-
1];k[b-1]=R&-129;let j=It(k),v=w?u:o.ORDER;en("point.y",j,Ae,v);let P=o.sqr(j),$=o.sub(P,o.ONE),M=o.sub(o.mulN(_,P),L),{
isValid:m,value:x}=p($,M);if(!m)throw new RangeError("bad point: invalid y coordinate");let B=h(x),O=(R&128)!==0;if(!w&&
o.is0(x)&&O)throw new RangeError("bad point: x=0 and x_0=1");return O!==B&&(x=o.neg(x)),E.fromAffine({x,y:w?o.create(j):
j})}static fromHex(y,w=!1){return E.fromBytes(sr(y),w)}get x(){return this.toAffine().x}get y(){return this.toAffine().y}precompute(y=6,w=!0){
return ct(w,"isLazy"),q.setWindowSize(this,y),w||this.multiply(Te),this}assertValidity(){let y=this,{a:w,d:b}=i;if(y.is0())
throw new RangeError("bad point: ZERO");let{X:L,Y:_,Z:k,T:R}=y,j=o.sqr(L),v=o.sqr(_),P=o.sqr(k),$=o.sqr(P),M=o.mul(j,w),
m=o.mul(o.add(M,v),P),x=o.add($,o.mul(b,o.mul(j,v)));if(!o.eql(m,x))throw new RangeError("bad point: equation left != ri\
ght (1)");let B=o.mul(L,_),O=o.mul(k,R);if(!o.eql(B,O))throw new RangeError("bad point: equation left != right (2)")}equals(y){
I(y);let{X:w,Y:b,Z:L}=this,{X:_,Y:k,Z:R}=y,j=o.mul(w,R),v=o.mul(_,L),P=o.mul(b,R),$=o.mul(k,L);return o.eql(j,v)&&o.eql(
P,$)}is0(){return this.equals(E.ZERO)}negate(){return new E(o.neg(this.X),this.Y,this.Z,o.neg(this.T))}double(){let{X:y,
Y:w,Z:b}=this,L=o.sqr(y),_=o.sqr(w),k=o.mul(o.sqr(b),Te),R=T(L),j=o.addN(y,w),v=o.sub(o.subN(o.sqr(j),L),_),P=o.addN(R,_),
$=o.subN(P,k),M=o.subN(R,_),m=o.mul(v,$),x=o.mul(P,M),B=o.mul(v,M),O=o.mul($,P);return new E(m,x,O,B)}add(y){I(y);let{d:w}=i,
{X:b,Y:L,Z:_,T:k}=this,{X:R,Y:j,Z:v,T:P}=y,$=o.mul(b,R),M=o.mul(L,j),m=o.mul(o.mulN(k,w),P),x=o.mul(_,v),B=o.sub(o.subN(
o.mulN(o.addN(b,L),o.addN(R,j)),$),M),O=o.subN(x,m),F=o.addN(x,m),C=o.sub(M,T($)),f=o.mul(B,O),a=o.mul(F,C),g=o.mul(B,C),
V=o.mul(O,F);return new E(f,a,V,g)}subtract(y){return I(y),this.add(y.negate())}multiply(y){if(!s.isValidNot0(y))throw new RangeError(
"invalid scalar: expected 1 <= sc < curve.n");let{p:w,f:b}=q.mulSecret(this,y,c,U);return U([w,b])[0]}multiplyUnsafe(y){
if(!s.isValid(y))throw new RangeError("invalid scalar: expected 0 <= sc < curve.n");return y===Ae?E.ZERO:this.is0()||y===
Ht?this:q.mulUnsafe(this,y,U)}isSmallOrder(){return this.clearCofactor().is0()}isTorsionFree(){return q.mulUnsafe(this,i.
n).is0()}toAffine(y){let w=this,b=y;if(b!=null&&typeof b!="bigint")throw new TypeError('"invertedZ" expected bigint, got\
 type='+typeof b);let{X:L,Y:_,Z:k}=w,R=w.is0();b==null&&(b=R?o.create(Sr):o.inv(k));let j=o.mul(L,b),v=o.mul(_,b),P=o.mul(
k,b);if(R)return{x:o.ZERO,y:o.ONE};if(!o.eql(P,o.ONE))throw new Error("invZ was invalid");return{x:j,y:v}}clearCofactor(){
return c===Ht?this:c===Te?this.double():c===us?this.double().double():c===Sr?this.double().double().double():this.multiplyUnsafe(
c)}toBytes(){let{x:y,y:w}=this.toAffine(),b=o.toBytes(w);return b[b.length-1]|=h(y)?128:0,b}toHex(){return or(this.toBytes())}toString(){
return`<Point ${this.is0()?"ZERO":this.toHex()}>`}}let U=A=>Er(E,A),q=new Ee(E,d);return q.bits>=6&&E.BASE.precompute(6),
Object.freeze(E.prototype),Object.freeze(E),E}function Rr(e,t,n={}){if(Ct(e),typeof t!="function")throw new Error('"hash" function param is required');let r=t,o=n;dt(
o,{},{adjustScalarBytes:"function",randomBytes:"function",domain:"function",prehash:"function",zip215:"boolean",mapToCurve:"\
function",toMontgomery:"function",toMontgomerySecret:"function"});let s=W(o,"prehash"),{BASE:i,Fp:c,Fn:d}=e;if(!d.isLE)throw new RangeError(
"eddsa: Fn must be little-endian");let l=r.outputLen,u=2*c.BYTES;if(l!==void 0&&(Mt(l,"hash.outputLen"),l!==u))throw new Error(
`hash.outputLen must be ${u}, got ${l}`);let h=W(o,"randomBytes")??Qe,p=W(o,"toMontgomery"),T=W(o,"toMontgomerySecret"),
S=W(o,"adjustScalarBytes"),I=S===void 0?m=>m:S,E=W(o,"domain"),U=E===void 0?(m,x,B)=>{if(ct(B,"phflag"),x.length||B)throw new Error(
"Contexts/pre-hash are not supported");return m}:E;function q(m){return d.create(It(m))}function A(m){let x=j.secretKey;
rt(m,j.secretKey,"secretKey");let B=rt(r(m),2*x,"hashedSecretKey"),O=I(B.slice(0,x)),F=B.slice(x,2*x),C=q(O);return{head:O,
prefix:F,scalar:C}}function y(m){let{head:x,prefix:B,scalar:O}=A(m),F=i.multiply(O),C=F.toBytes();return{head:x,prefix:B,
scalar:O,point:F,pointBytes:C}}function w(m){return y(m).pointBytes}function b(m=Uint8Array.of(),...x){let B=Ke(...x);return q(
r(U(B,rt(m,void 0,"context"),!!s)))}function L(m,x,B={}){dt(B,{},{},"options"),m=bt(rt(m,void 0,"message"));let O=W(B,"c\
ontext");O!==void 0&&(O=bt(rt(O,void 0,"context"))),s&&(m=s(m));let{prefix:F,scalar:C,pointBytes:f}=y(x),a=b(O,F,m),g=i.
multiply(a).toBytes(),V=b(O,g,f,m),Y=d.create(a+V*C);if(!d.isValid(Y))throw new Error("sign failed: invalid s");let vt=Ke(
g,d.toBytes(Y));return rt(vt,j.signature,"result")}let _={zip215:W(o,"zip215")};function k(m,x,B,O=_){dt(O);let F=W(O,"c\
ontext"),C=W(O,"zip215"),f=C===void 0?!!_.zip215:C,a=j.signature;m=bt(rt(m,a,"signature")),x=rt(x,void 0,"message"),B=bt(
rt(B,j.publicKey,"publicKey")),f!==void 0&&ct(f,"zip215"),U(Uint8Array.of(),F===void 0?Uint8Array.of():rt(F,void 0,"cont\
ext"),!!s),s&&(x=s(x));let g=a/2,V=m.subarray(0,g),Y=It(m.subarray(g,a)),vt,wn,bn;try{vt=e.fromBytes(B,f),wn=e.fromBytes(
V,f),bn=i.multiplyUnsafe(Y)}catch{return!1}if(!f&&vt.isSmallOrder())return!1;let Wr=b(F,V,B,x);return wn.add(vt.multiplyUnsafe(
Wr)).subtract(bn).clearCofactor().is0()}let R=c.BYTES,j={secretKey:R,publicKey:R,signature:2*R,seed:R};function v(m){return m=
m===void 0?h(j.seed):m,rt(m,j.seed,"seed")}function P(m){return qt(m)&&m.length===j.secretKey}function $(m,x){x!==void 0&&
ct(x,"zip215");try{return!!e.fromBytes(m,x===void 0?_.zip215:x)}catch{return!1}}let M={getExtendedPublicKey:y,randomSecretKey:v,
isValidSecretKey:P,isValidPublicKey:$,toMontgomery(m){if(p===void 0)throw new Error("Montgomery conversion is not suppor\
ted for this curve");return p(e.fromBytes(m))},toMontgomerySecret(m){if(T===void 0)throw new Error("Montgomery conversio\
n is not supported for this curve");return T(m)}};return Object.freeze(j),Object.freeze(M),Object.freeze({keygen:Or(v,w),
getPublicKey:w,sign:L,verify:k,utils:M,Point:e,lengths:j})}var un=BigInt(1),Ir=BigInt(2);var ls=BigInt(5),hs=BigInt(8),dn=BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed"),ps={p:dn,n:BigInt(
"0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"),h:hs,a:BigInt("0x7ffffffffffffffffffffffffffffffff\
fffffffffffffffffffffffffffffec"),d:BigInt("0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3"),Gx:BigInt(
"0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a"),Gy:BigInt("0x6666666666666666666666666666666666666\
666666666666666666666666658")};function ys(e){let t=BigInt(10),n=BigInt(20),r=BigInt(40),o=BigInt(80),s=dn,c=e*e%s*e%s,d=ut(
c,Ir,s)*c%s,l=ut(d,un,s)*e%s,u=ut(l,ls,s)*l%s,h=ut(u,t,s)*u%s,p=ut(h,n,s)*h%s,T=ut(p,r,s)*p%s,S=ut(T,o,s)*T%s,I=ut(S,o,s)*
T%s,E=ut(I,t,s)*u%s;return{pow_p_5_8:ut(E,Ir,s)*e%s,b2:c}}function Nr(e){return e[0]&=248,e[31]&=127,e[31]|=64,e}var _r=BigInt(
"19681161376707505956807079304988542015446066515923890162744021073123829784752");function ms(e,t){let n=dn,r=X(t*t*t,n),
o=X(r*r*t,n),s=ys(e*o).pow_p_5_8,i=X(e*r*s,n),c=X(t*i*i,n),d=i,l=X(i*_r,n),u=c===e,h=c===X(-e,n),p=c===X(-e*_r,n);return u&&
(i=d),(h||p)&&(i=l),wr(i,n)&&(i=X(-i,n)),{isValid:u||h,value:i}}var ln=jr(ps,{uvRatio:ms}),vr=ln.Fp;function ws(e){let{y:t}=e;
return vr.toBytes(vr.div(un+t,un-t))}function bs(e){let t=ln.Fp.BYTES;return nt(e,t),Nr(Ce(e.subarray(0,t))).slice(0,t)}function gs(e){return Rr(ln,Ce,Object.assign({adjustScalarBytes:Nr,toMontgomery:ws,toMontgomerySecret:bs,zip215:!0},e))}
var hn=gs({});var Lr="suiprivkey",kr="qpzry9x8gf2tvdw0s3jn54khce6mua7l",xs=[996825010,642813549,513874426,1027748829,705979059],Es=6;function Pr(e){
let t=e.trim(),n=/^[A-Za-z0-9+/]{44}$/.test(t)?Uint8Array.fromBase64(t):As(t.toLowerCase());if(n[0]!==xt)throw new TypeError(
"Invalid key: the ledger accepts only Ed25519 keys.");return n.subarray(1)}function As(e){let t=new RegExp(`^${Lr}1([${kr}\
]{59})$`).exec(e)?.[1];if(t===void 0)throw new TypeError("Invalid key: expected suiprivkey1\u2026, or the base64 form of a ze\
ro byte and 32 bytes.");let n=Array.from(t,s=>kr.indexOf(s)),r=Array.from(Lr,s=>s.charCodeAt(0));if(Ts([...r.map(s=>s>>5),
0,...r.map(s=>s&31),...n])!==1)throw new TypeError("Invalid key: its checksum is wrong, so it may have a typo.");let o=n.
slice(0,-Es).reduce((s,i)=>s+i.toString(2).padStart(5,"0"),"");return Uint8Array.from(o.match(/.{8}/g)??[],s=>Number.parseInt(
s,2))}function Ts(e){return e.reduce((t,n)=>xs.reduce((r,o,s)=>t>>25+s&1?r^o:r,(t&33554431)<<5^n),1)}var pn=32,Wt=class e{address;#e;#t;constructor(t){this.#e=Uint8Array.from(t),this.#t=hn.getPublicKey(this.#e),this.address=
Kn(this)}static generate(){return new e(Sn(pn))}static fromSeed(t){if(t.length!==pn)throw new RangeError(`A seed has ${pn}\
 bytes, not ${t.length}.`);return new e(t)}static parse(t){return new e(Pr(t))}export(){return Tt([Uint8Array.of(xt),this.#e]).
toBase64()}getKeyScheme(){return"ED25519"}getPublicKey(){return{toRawBytes:()=>this.#t.slice()}}sign(t){return Promise.resolve(
hn.sign(t,this.#e))}};var Bs=1024,Ur="This is not a wallet's key file. Choose a file that this page or the command walrus generate-wallet has \
saved.";function $r(){let e=Wt.generate(),t=URL.createObjectURL(new Blob([`${e.export()}
`],{type:"application/octet-stream"}));return D("a",{href:t,download:"wallet.key"}).click(),URL.revokeObjectURL(t),e.address}
async function qr(e,t){if(/\.(protocol|network)\.key$/.test(e.name))throw new tt("This is a storage node's key, which do\
es not belong in a page.");if(e.size>Bs)throw new tt(Ur);let n=Os(await e.text()),r=(await Qt(t)).find(o=>o.account===n.
address);if(r)throw new tt(`This key controls the storage node ${yt(r.name)}. Use it only with the command, not in a pag\
e.`);return n}function Os(e){try{return Wt.parse(e)}catch(t){throw t instanceof TypeError?new tt(Ur,{cause:t}):t}}var Mr="walrus-wallet-unanswered:",Ss=500,js=3e4,Rs=N({bytes:K,done:K,isVote:at});function Fr(e,t,n,r){let o=Mr+t.digest.
toHex(),s=JSON.stringify({bytes:t.bytes.toBase64(),done:n.done,isVote:n.isVote??!1});return localStorage.setItem(o,s),Dr(
e,o,s,r)}async function yn(e,t){let n=Object.entries(localStorage).filter(([o])=>o.startsWith(Mr)),r=[];for(let[o,s]of n)
r.push((await Dr(e,o,s,t)).text);return r.length>0?r.join(" "):void 0}async function Dr(e,t,n,r){let o=Lt(n,Rs);for(let s=Ss;;s=
Math.min(2*s,js)){let i=await Is(e,o);if(i)return localStorage.removeItem(t),i;r(),await new Promise(c=>setTimeout(c,s))}}
async function Is(e,{bytes:t,done:n,isVote:r}){try{return _s(await le(e,"transactions",Uint8Array.fromBase64(t)),n,r)}catch(o){
let s=Ze(o);return s===void 0?void 0:{isDone:s==="EExpiredTransaction"?void 0:!1,text:jt(s,r)}}}function _s({reason:e,cost:t},n,r){
if(e===void 0)return{isDone:!0,text:n};let o=t.other>0n?`Only the fee of ${ft(t.other)} was spent.`:"Nothing was spent.";
return{isDone:!1,text:`${jt(e,r)} ${o}`}}async function Cr(e,t,n){let[{networkId:r,epoch:o},s]=await Promise.all([Ln(e,void 0),kn(e,t,0,void 0)]);if(!s?.balance)
throw new tt(`${Ye} It needs some even for a transaction without a fee.`);let i={networkId:r,sender:t,nonce:s.nonce,expiryEpoch:o+
1},c=await e.retries(void 0).run(()=>le(e,"simulate",n.transaction.toBytes(i)));if(c.reason!==void 0)throw new tt(jt(c.reason,
n.isVote??!1));let d=c.cost.storage+c.cost.write,l=c.cost.other-(n.amount??0n),u=l>0n?2n*l:void 0,h=[...d>0n?[["Storage,\
 at today's price",ft(d)]]:[],["Fee",u===void 0?"none":`${ft(l)}, and at most ${ft(u)}`]],T=n.amount!==void 0&&s.balance-
c.cost.other<=(u??0n)?" This empties the wallet, which needs some WAL to vote or to withdraw.":"";return{header:{...i,maxFee:u},
effect:n.describe(c)+T,costs:h}}var mn="The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.",
Be=class{#e;#t;#n;#r;#s=!1;constructor(t){this.#e=t}async attach(t,n){if(this.#t={panel:t,page:n},await this.#c(),this.#s)
return;let r=await this.#a(async()=>{let o=await yn(this.#e,()=>this.#i(mn));return o===void 0?void 0:{isDone:void 0,text:o}});
r&&this.#i(r.text)}async act(t,n,r){let o=this.#n;if(!o||document.querySelector("dialog.wallet"))return;let s=new pe,i=this.#s?
{isDone:!1,text:"An earlier transaction has not been answered yet. Wait for its outcome at the top of the page."}:await this.#a(
()=>this.#o(t,r,o.account,o.fileName,s));i&&(s.showOutcome(i),i.isDone&&n.reset(),await s.closed,this.#t?.panel.catchFocus())}async#o(t,n,r,o,s){
let i=this.#e,c=()=>{s.showProgress(mn),this.#i(mn)},d=async()=>{let I=await yn(i,c);if(I!==void 0)return this.#i(I),{isDone:!1,
text:`Nothing new was sent, because an earlier transaction has been answered only now. ${I}`}},l=await d();if(l)return l;
let u=await tr(t,{gateway:i,owner:r.address,fields:n}),h=await Cr(i,r.address,u),p=["walrus",...u.command,"--wallet",o,"\
--url",i.url.href.replace(/\/$/,"")];if(!await s.ask(u.title,h,p.map(Jn).join(" ")))return;let T=await d();if(T)return T;
s.showProgress("Sending the transaction.");let S=await Fr(i,await u.transaction.sign(h.header,r),u,c);return this.#i(S.text),
S}async#a(t){this.#s=!0;try{return await t()}catch(n){return{isDone:!1,text:ze(n)}}finally{this.#s=!1}}#f(){this.#r=$r(),
this.#i("Your browser downloads the new key as wallet.key. Open that file to see its address. Keep a copy: whoever has t\
he file has the WAL, and nobody can replace it.")}async#u(t){try{this.#n={account:await qr(t,this.#e),fileName:t.name}}catch(r){
this.#i(ze(r));return}let n=this.#r!==void 0&&this.#r!==this.#n.account.address;this.#r=void 0,this.#i(n?"The wallet is \
open. This is another key than the one that you have just created.":"The wallet is open."),await this.#c(),this.#t?.panel.
catchFocus()}async#d(){this.#n=void 0,this.#i("The wallet is closed."),await this.#c(),this.#t?.panel.catchFocus()}async#c(){
let t=this.#n?.account.address;t===void 0?this.#t?.panel.showClosed(n=>{this.#u(n)},()=>this.#f()):this.#t?.panel.showOpen(
t,()=>{this.#d()}),await this.#t?.page.invokeMethodAsync("ShowAccount",t??null)}#i(t){this.#t?.panel.say(t)}};var vs=3e4,Hr;function uc(e,t,n,r){let o=new Kt(e),s=Ns(r);if(s!==void 0){o.showObstacle(s);return}Hr??=Ls(n),Hr.attach(
o,t)}function Ns(e){if(!isSecureContext)return"This page has no wallet, because it was not loaded over HTTPS or from thi\
s computer. Anybody on the way could change it and take your key. Use HTTPS, or the walrus command.";if(e.some(t=>URL.canParse(
t)&&new URL(t).origin===location.origin))return"This page has no wallet, because stored web pages are served from the sa\
me host and port, and could take your key. Use the walrus command, or ask the operator to give the dashboard an address \
of its own."}function Ls(e){let t=new Be(new Xt(e,{maxAttempts:2,timeout:vs}));return document.addEventListener("submit",
n=>{let r=n.target;if(!(r instanceof HTMLFormElement)||r.dataset.wallet===void 0)return;n.preventDefault();let o=new Map(
[...new FormData(r,n.submitter)].map(([s,i])=>[s,String(i)]));t.act(r.dataset.wallet,r,o)}),t}export{uc as attach};
/*! Bundled license information:

@noble/curves/utils.js:
@noble/curves/abstract/modular.js:
@noble/curves/abstract/curve.js:
@noble/curves/abstract/edwards.js:
@noble/curves/ed25519.js:
  (*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) *)
*/
