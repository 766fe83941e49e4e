// Generated from clients/typescript/wallet. Run `node scripts/wallet.js` in clients/typescript to update it.
var H=class extends Error{name="WalrusError";code;status;reason;retryAfter;mayHavePaid=!1;idempotencyKey;constructor(t,n,r={}){
super(n,r),this.code=t,this.status=r.status,this.reason=r.reason,this.retryAfter=r.retryAfter}get isTransient(){return this.
code==="Unavailable"||this.code==="StaleState"}};var mt=class extends Error{};function ht(e,t){if(!e)throw new mt(t)}function An(e,t,n){try{return n()}catch(r){throw r instanceof mt?new H(e,`${t} is\
 invalid: ${r.message}.`,{cause:r}):r}}function $t(e,t,n){if(!Number.isSafeInteger(t)||t<n)throw new RangeError(`${e} mu\
st be a whole number from ${n} up, not ${t}.`)}var go=/^[\w-]{42}[AEIMQUYcgkosw048]$/,bo=/^0x[0-9a-f]{64}$/,gi="A".repeat(43);function Sn(e){return go.test(e)}function On(e){
return bo.test(e)}function St(e){if(!/^0x[0-9a-fA-F]{1,64}$/.test(e))throw new TypeError(`Invalid id ${JSON.stringify(e)}: an object or si\
te id is 0x and up to 64 hexadecimal digits.`);return`0x${e.slice(2).toLowerCase().padStart(64,"0")}`}function Bn(e){return Uint8Array.fromBase64(e,{alphabet:"base64url"})}function jn(e){return`0x${e.toHex()}`}function Rn(e){
return Uint8Array.fromHex(e.slice(2))}function yt(e,t){let n;try{n=JSON.parse(e)}catch(r){throw new mt("it is not JSON",{cause:r})}return t(n,"it")}function Ft(e,t){
return(n,r)=>(ht(typeof n=="string"&&e(n),`${r} is not ${t}`),n)}var V=Ft(()=>!0,"a string"),Pe=Ft(Sn,"a blob id"),at=Ft(
On,"an object id"),xo=Ft(e=>/^\d{1,20}$/.test(e),"a decimal string"),Eo=Ft(e=>!Number.isNaN(Date.parse(e)),"a time"),X=(e,t)=>BigInt(
xo(e,t)),Ue=(e,t)=>Date.parse(Eo(e,t)),W=(e,t)=>(ht(typeof e=="number"&&Number.isSafeInteger(e)&&e>=0,`${t} is not a who\
le number`),e),st=(e,t)=>(ht(typeof e=="boolean",`${t} is neither true nor false`),e);function P(e){return(t,n)=>t==null?
void 0:e(t,n)}function et(e){return(t,n)=>(ht(Array.isArray(t),`${n} is not a list`),t.map(r=>e(r,`an item of ${n}`)))}var Zt=(e,t)=>(ht(
typeof e=="object"&&e!==null&&!Array.isArray(e),`${t} is not an object`),new Map(Object.entries(e)));function j(e){return(t,n)=>{
let r=Zt(t,n);return Object.fromEntries(Object.entries(e).map(([o,s])=>[o,s(r.get(o),o)]))}}function In(e,t){let n=0;for(let r of e)n+=t(r);return n}function vn(e,t){return Array.from({length:Math.ceil(e.length/t)},(n,r)=>e.slice(r*t,(r+1)*t))}var To=new TextEncoder;function zt(e){return To.encode(e)}function Bt(e){let t=new Uint8Array(In(e,r=>r.length)),n=0;for(let r of e)
t.set(r,n),n+=r.length;return t}function _n(e){return crypto.getRandomValues(new Uint8Array(e))}var ji={start:0,end:Number.POSITIVE_INFINITY};async function Nn(e,t=Number.POSITIVE_INFINITY){let n=[],r=0;for await(let o of e){if(r+=o.length,r>t)throw new H("Verif\
icationFailed",`The gateway's response has more than ${t} bytes.`);n.push(o)}return Bt(n)}var Ao=16<<20,So=65536,Oo=500,Bo=j({error:j({message:V,details:et(j({reason:P(V)}))})}),Kt=class{status;headers;#t;#n;#e;constructor(t,n,r){
this.status=t.status,this.headers=t.headers,this.#t=t.body,this.#n=n,this.#e=r}async*parts(){let t=this.#t?.getReader(),
n=!1;try{for(;t;){let{done:r,value:o}=await this.#n.wait(()=>t.read(),this.#e);if(r)break;yield o}n=!0}finally{this.#n.end(
n)}}bytes(t){return Nn(this.parts(),t)}async json(t){let n=new TextDecoder().decode(await this.bytes(Ao));return An("Ver\
ificationFailed","The gateway's response",()=>yt(n,t))}discard(){this.#n.end(!1)}async toError(){let{message:t,reason:n}=jo(
await this.#r()),r=Number(this.headers.get("Retry-After")),o=t.slice(0,Oo).replace(/\p{Cc}+/gu," ").trim();return n==="N\
OT_FOUND"?new H("Refused",`The gateway lacks a route, and may need a newer release: ${o}`,{status:this.status,reason:n}):
new H(Ro(this.status),`The gateway returned ${this.status}${o&&`: ${o}`}`,{status:this.status,reason:n,retryAfter:r>0?1e3*
r:void 0})}async#r(){let t=new TextDecoder,n="";for await(let r of this.parts())if(n+=t.decode(r,{stream:!0}),n.length>So)
break;return n}};function jo(e){try{let{error:t}=yt(e,Bo);return{message:t.message,reason:t.details[0]?.reason}}catch(t){
if(t instanceof mt)return{message:e};throw t}}function Ro(e){return e===404?"NotFound":e===402?"PaymentRequired":[408,429,
500,502,503,504].includes(e)?"Unavailable":"Refused"}var Io=2**31-1,Xt=class{#t=new AbortController;#n;#e;#r=()=>this.#t.abort();constructor(t,n){n?.throwIfAborted(),this.#n=
t,this.#e=n,n?.addEventListener("abort",this.#r)}get signal(){return this.#t.signal}async wait(t,n){let r=setTimeout(this.#r,
Math.min(n,Io));try{return this.#e?.throwIfAborted(),await t()}catch(o){let s=this.signal.aborted?`sent nothing for ${n}\
 ms`:`is unreachable or broke the connection: ${kn(o)}`;throw this.end(!1),this.#e?.throwIfAborted(),new H("Unavailable",
`The gateway at ${this.#n} ${s}.`,{cause:o})}finally{clearTimeout(r)}}end(t){this.#e?.removeEventListener("abort",this.#r),
t||this.#r()}};function kn(e){return e instanceof Error?(e.cause===void 0?"":kn(e.cause))||e.message:String(e)}var Ln=3e4,vo=100,_o=36e5,Qt=class{#t;#n;#e;#r=0;#s=0;#o;constructor(t,n,r){this.#t=t,this.#n=n,this.#e=r}reached(t){t<=
this.#s||(this.#s=t,this.#r=0,this.#o=void 0)}async pauseAfter(t){if(t instanceof H&&this.#a(t)){let r=Math.max(t.retryAfter??
this.#n,vo);return Pn(Math.min(r,Ln),this.#e)}if(!(t instanceof H&&t.isTransient)||++this.#r>=this.#t)throw t;let n=Math.
max(this.#n*2**(this.#r-1),t.retryAfter??0);await Pn(Math.min(n,Ln),this.#e)}#a(t){return t.reason!=="READS_PAUSED"||this.#t===
1?!1:(this.#o??=Date.now(),Date.now()-this.#o<_o)}async run(t){for(;;)try{return await t()}catch(n){await this.pauseAfter(
n)}}};async function Pn(e,t){t?.throwIfAborted(),await new Promise(n=>{let r=()=>{clearTimeout(o),t?.removeEventListener(
"abort",r),n()},o=setTimeout(r,e);t?.addEventListener("abort",r)}),t?.throwIfAborted()}var No=4<<20,Jt=class{maxAttempts;url;#t;#n;#e;constructor(t,n){this.url=ko(t),this.maxAttempts=n.maxAttempts??4,this.#t=
n.retryDelay??1e3,this.#n=n.timeout??1e5,this.#e=(r,o)=>(n.fetch??fetch)(r,o),$t("maxAttempts",this.maxAttempts,1),$t("r\
etryDelay",this.#t,0),$t("timeout",this.#n,1)}retries(t){return new Qt(this.maxAttempts,this.#t,t)}async send(t,n){let r=new URL(
t,this.url);for(let[l,h]of Object.entries(n.query??{}))h!==void 0&&r.searchParams.set(l,String(h));let o=new Headers(n.headers),
s=new Xt(this.url.origin,n.signal),i={method:n.method??"GET",headers:o,body:n.body??null,signal:s.signal},c=Math.round(this.#n*
(1+(n.work??0)/No)),u=await s.wait(()=>this.#e(r,i),c),d=new Kt(u,s,this.#n);if(!u.ok)throw await d.toError();return d}get(t,n,r,o){
let s={query:n,headers:{Accept:"application/json"},signal:o};return this.retries(o).run(async()=>(await this.send(t,s)).
json(r))}};function ko(e){let t=URL.canParse(e)?new URL(e):void 0;if(t?.protocol!=="http:"&&t?.protocol!=="https:")throw new TypeError(
`Invalid gateway ${JSON.stringify(e)}: expected a URL that starts with http:// or https://.`);if(t.username||t.password)
throw new TypeError("A gateway's URL cannot have a user or password. Send them with the fetch option.");return t.pathname.
endsWith("/")||(t.pathname+="/"),t}function Un(){let e=[];document.addEventListener("focusin",t=>{!(t.target instanceof Element)||t.target.closest("dialog")||
(e=t.target.closest(".wallet")?t.composedPath().filter(n=>n instanceof HTMLElement):[])}),new MutationObserver(()=>{if(e[0]?.
isConnected!==!1||document.activeElement!==document.body)return;let t=e.find(n=>n.isConnected&&n.matches("article, secti\
on"));e=[],t?.setAttribute("tabindex","-1"),t?.focus({preventScroll:!0})}).observe(document.body,{childList:!0,subtree:!0})}function _(e,t,...n){let r=Object.assign(document.createElement(e),t);return r.append(...n),r}function jt(e,t,n="button"){
return _("button",{type:"button",className:n,onclick:({detail:r})=>r>1||t()},e)}var te=class{#t=_("div",{});#n=_("p",{className:"wallet-notice",role:"status"});#e;constructor(t){this.#e=t,t.replaceChildren(
this.#t,this.#n)}get networkId(){return this.#e.getAttribute("data-network")??""}get serverAccounts(){return this.#e.getAttribute(
"data-servers")?.split(" ")??[]}showObstacle(t){this.#t.replaceChildren(_("p",{},t))}showClosed(t,n){let r=_("input",{type:"\
file",className:"sr"});r.onchange=()=>{let[i]=r.files??[];r.value="",i&&t(i)};let o=_("label",{className:"button filled"},
"Open a key file",r),s=jt("Create a key",n);this.#t.replaceChildren(_("p",{},"The key stays in this tab until you close \
or reload it. It is never sent anywhere."),_("div",{className:"buttons"},o,s))}showOpen(t,n){let r=_("button",{type:"but\
ton",className:"link",title:"Copy the address"},"Copy");r.dataset.copy=t,this.#t.replaceChildren(_("p",{},"Address: ",_(
"span",{className:"id"},t),r),_("div",{className:"buttons"},jt("Close the wallet",n)))}say(t){this.#n.textContent=t}};var Rt=1000000000n,Lo=10000000n,Po=/^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:(?:\.(\d{1,9}))? *(?:WAL)?| *(FROST))$/i;function $n(e){
let[,t,n="",r]=Po.exec(e.trim())??[];if(t===void 0)return;let o=BigInt(t.replaceAll(",","")+(r?"":n.padEnd(9,"0")));return o<
2n**64n?o:void 0}function nt(e){if(e>0n&&e<Lo)return`${e.toLocaleString("en-US")} FROST`;let t=(e%Rt).toString().padStart(
9,"0").replace(/0+$/,"");return`${(e/Rt).toLocaleString("en-US")}${t&&`.${t}`} WAL`}function Fn(e){return nt(e).replace(
/,| WAL| /g,"")}var Uo=j({id:at,node:at,nodeName:V,principal:X,worth:X,earnings:et(j({epoch:W,earned:X})),canWithdraw:st,withdrawEpoch:P(
W),withdrawableEpoch:W,canVote:st,votes:et(j({proposal:at})),warnings:et(j({message:V}))}),$o=j({stakes:et(Uo),after:P(at)});
async function ee(e,t,n,r){let o=[],s;do{let i=await e.get(`v1/ledger/accounts/${t}/stakes`,{limit:1e3,after:s,minHeight:n},
$o,r);if(i.after!==void 0&&s!==void 0&&i.after<=s)throw new H("VerificationFailed","The gateway's list does not end.");o.
push(...i.stakes),s=i.after}while(s!==void 0);return o}var Fo=j({proposals:et(j({id:at,title:V,details:V,isPassing:st}))});
async function qn(e,t,n){return(await e.get("v1/ledger/proposals",{minHeight:t},Fo,n)).proposals}var qo=j({nodes:et(j({id:at,
name:V,account:at}))});async function It(e,t){return(await e.get("v1/ledger/nodes",{},qo,t)).nodes}var Mo=j({nodes:et(j(
{id:at,warnings:et(j({message:V}))}))});async function Mn(e,t,n){return(await e.get("v1/ledger/yields",{},Mo,n)).nodes.find(
({id:o})=>o===t)?.warnings.map(({message:o})=>o)??[]}function Dn(e,t,n){let r=Rt/1000n+3n*(n?.storeFee??0n);if(t===0n||t+
r<=e)return;let o=nt(e>r?e-r:0n),s=`The account must keep ${nt(r)} to be able to withdraw its stakes. You can stake at m\
ost ${o}.`;throw new H("Refused",s,{reason:"EInsufficientBalance"})}var vt=class{#t=new Uint8Array(256);#n=0;fixed(t){if(this.#n+t.length>this.#t.length){let n=new Uint8Array(2*(this.#n+t.
length));n.set(this.#t),this.#t=n}return this.#t.set(t,this.#n),this.#n+=t.length,this}u8(t){return this.#e(t,1)}u16(t){
return this.#e(t,2)}u32(t){return this.#e(t,4)}u64(t){return this.#e(t,8)}uleb(t){return t<128?this.u8(t):this.u8(t&127|
128).uleb(t>>>7)}bool(t){return this.u8(t?1:0)}bytes(t){return this.uleb(t.length).fixed(t)}string(t){return this.bytes(
zt(t))}hash(t){return this.fixed(Uint8Array.fromHex(t))}blobId(t){return this.fixed(Bn(t))}objectId(t){return this.fixed(
Rn(t))}vector(t,n){this.uleb(t.length);for(let r of t)n(r);return this}toBytes(){return this.#t.slice(0,this.#n)}#e(t,n){
let r=BigInt(t),o=[];for(;o.length<n;r>>=8n)o.push(Number(r&255n));if(r!==0n)throw new RangeError(`${t} does not fit an \
unsigned integer of ${8*n} bits.`);return this.fixed(o)}};function ne(e){return e instanceof Uint8Array||ArrayBuffer.isView(e)&&e.constructor.name==="Uint8Array"&&"BYTES_PER_ELEM\
ENT"in e&&e.BYTES_PER_ELEMENT===1}var qt=e=>e?`"${e}" `:"",$e=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function ct(e,t=""){
if(typeof e!="number")throw new TypeError(qt(t)+"expected number, got "+typeof e);if(!Number.isSafeInteger(e)||e<0)throw new RangeError(
qt(t)+"expected integer >= 0, got "+e);return e}function Wn(e,t=""){if(typeof e!="boolean")throw new TypeError(qt(t)+"expected boolean, got type="+typeof e);return e}function rt(e,t,n=""){
if(ne(e)&&(t===void 0||e.length===t))return e;t!==void 0&&ct(t,"length");let r=ne(e),o=t!==void 0?` of length ${t}`:"",s=r?
`length=${e.length}`:`type=${typeof e}`,i=qt(n)+"expected Uint8Array"+o+", got "+s;throw r?new RangeError(i):new TypeError(
i)}function Fe(e){return Uint8Array.from(rt(e))}var Do=(e,t)=>{if(e===null||typeof e!="object"||Array.isArray(e)||Object.prototype.toString.call(e)!=="[object Object]")
throw new TypeError(qt(t==="object"?"":t)+"expected object, got type="+typeof e)},Cn=(e,t)=>{if(Do(e,t),ArrayBuffer.isView(
e))throw new TypeError(`"${t}" expected object, got ArrayBuffer view`);if($e(e,"__proto__"))throw new TypeError(`"${t}._\
_proto__" is not allowed`)};function _t(e,t=!0){if(t!==!0&&t!==!1)throw new TypeError('"checkFinished" expected boolean,\
 got type='+typeof t);if(e.destroyed)throw new Error("hash was destroyed");if(t&&e.finished)throw new Error("digest() wa\
s already called")}function re(e,t){rt(e,void 0,"output");let n=t.outputLen;if(!(e.length>=n))throw new RangeError('"out\
put" expected length >= '+n)}function oe(e){return new Uint32Array(e.buffer,e.byteOffset,Math.floor(e.byteLength/4))}function xt(...e){for(let t=0;t<e.length;t++)e[t].fill(0)}function qe(e){return new DataView(e.buffer,e.byteOffset,e.byteLength)}var se=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;function Gn(e){return e<<24&4278190080|e<<8&16711680|
e>>>8&65280|e>>>24&255}var ie=se?e=>e:e=>Gn(e)>>>0;function Co(e){for(let t=0;t<e.length;t++)e[t]=Gn(e[t]);return e}var Vn=se?
e=>e:Co,Yn=typeof Uint8Array.from([]).toHex=="function"&&typeof Uint8Array.fromHex=="function",Ho=Array.from({length:256},
(e,t)=>t.toString(16).padStart(2,"0"));function ae(e){if(rt(e),Yn)return e.toHex();let t=[],n="";for(let r of e)t.push(Ho[r]),
t.length===4096&&(n+=t.join(""),t.length=0);return n+t.join("")}function Hn(e){return e>=48&&e<=57?e-48:e>=65&&e<=70?e-55:
e>=97&&e<=102?e-87:void 0}function ce(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);
if(Yn)try{return Uint8Array.fromHex(e)}catch(o){throw o instanceof SyntaxError?new RangeError(o.message):o}let t=e.length,
n=t/2;if(t%2)throw new RangeError("hex string expected, got unpadded hex of length "+t);let r=new Uint8Array(n);for(let o=0,
s=0;o<n;o++,s+=2){let i=Hn(e.charCodeAt(s)),c=Hn(e.charCodeAt(s+1));if(i===void 0||c===void 0){let u=e[s]+e[s+1];throw new RangeError(
'hex string expected, got non-hex character "'+u+'" at index '+s)}r[o]=i*16+c}return r}function Me(...e){let t=0;for(let r=0;r<e.length;r++){let o=e[r];rt(o),t+=o.length}let n=new Uint8Array(t);for(let r=0,o=0;r<
e.length;r++){let s=e[r];n.set(s,o),o+=s.length}return n}function Zn(e,t,n="opts",r=[]){Cn(e,"defaults"),t!==void 0&&Cn(t,n);let o=Object.assign(Object.create(null),e,t);if(t===
void 0)return o;let s=Object.getPrototypeOf(t);if((s===Object.prototype||s===null)&&Object.getOwnPropertyNames(t).length===
Object.keys(t).length)return o;for(let i of r.concat(Object.keys(e)))if($e(t,i))Object.prototype.propertyIsEnumerable.call(
t,i)||(o[i]=t[i]);else if(i in t){for(let c=s;c!==null;c=Object.getPrototypeOf(c))if($e(c,i)){if(c===Object.prototype)break;
throw new TypeError(`"${i}" option must be an own property`)}}return o}function De(e,t,n,r=!1){let o=Uint8Array.prototype,s=Object.getPrototypeOf,i=ArrayBuffer.isView,c=Object.prototype.hasOwnProperty,
u=Object.getOwnPropertyDescriptor(s(o),Symbol.toStringTag).get;return Object.freeze(Object.assign((l,h)=>r&&h!==void 0||
!i(l)||s(l)!==o||u.call(l)!=="Uint8Array"||c.call(l,"length")||c.call(l,"buffer")||c.call(l,"byteOffset")||c.call(l,"byt\
eLength")||l.length>t?e(l,h):n(l,l.length),e))}function Wo(e,t,n){let r=t(void 0);return e.outputLen=r.outputLen,e.blockLen=
r.blockLen,e.canXOF=r.canXOF,e.create=o=>t(o),n&&Object.assign(e,n),Object.freeze(e)}function de(e,t){return Wo((r,o)=>{
let s=e(o);try{return s.update(r).digest()}catch(i){throw s.destroy(),i}},e,t)}function zn(e=32){ct(e,"bytesLength");let t=typeof globalThis=="object"?globalThis.crypto:null;if(typeof t?.getRandomValues!=
"function")throw new Error("crypto.getRandomValues must be defined");if(e>65536)throw new RangeError(`"bytesLength" expe\
cted <= 65536, got ${e}`);return t.getRandomValues(new Uint8Array(e))}var Kn=e=>({oid:Uint8Array.from([6,9,96,134,72,1,101,
3,4,2,e])});var Xn=(()=>{let e="0123456789abcdefea489fd61c02b753b8c052fdae3671947931dcbe265a40f8905724afe1bc683d2c6a0b834d75fe19c51f\
ed4a0763928bdb7ec13950f4862a6fe9b308c2d714a5a2847615fb9e3cd0",t=new Uint8Array(256);for(let n=0;n<256;n++)t[n]=parseInt(
e[n%160],16);return t})();var Go=e=>e/2**32|0,Vo=e=>e>>>0;function Qn(e,t,n,r){let o=Go(n),s=Vo(n);e.setUint32(t,r?s:o,r),e.setUint32(t+4,r?o:s,r)}var ue=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(t,n,r,o){
ct(t,"blockLen"),ct(n,"outputLen"),ct(r,"padOffset"),Wn(o,"isLE"),this.blockLen=t,this.outputLen=n,this.padOffset=r,this.
isLE=o,this.buffer=new Uint8Array(t),this.view=qe(this.buffer)}update(t){_t(this),rt(t);let{view:n,buffer:r,blockLen:o}=this,
s=t.length,i=!1;for(let c=0;c<s;){let u=Math.min(o-this.pos,s-c);if(u===o){if(s-c<2*o&&t.byteLength-c>=o){r.set(s===o?t:
t.subarray(c,c+o)),this.process(n,0),r.fill(0),c+=o,i=!0;continue}let d=qe(t);for(;o<=s-c;c+=o)this.process(d,c);i=!0;continue}
r.set(c===0&&u===s?t:t.subarray(c,c+u),this.pos),this.pos+=u,c+=u,this.pos===o&&(this.process(n,0),this.pos=0,i=!0)}return this.
length+=t.length,i&&this.roundClean(),this}digestInto(t){_t(this),re(t,this),this.finished=!0;let{buffer:n,view:r,blockLen:o,
isLE:s}=this,{pos:i}=this;n[i++]=128,n.fill(0,i),this.padOffset>o-i&&(this.process(r,0),n.fill(0)),Qn(r,o-8,this.length*
8,s),this.process(r,0),this.roundClean();let c=this.outputLen,u=c/4,d=this.get();if(c%4||u>d.length)throw new Error("inv\
alid outputLen");for(let l=0,h=0;l<u;l++,h+=4){let p=d[l];s?(t[h]=p,t[h+1]=p>>>8,t[h+2]=p>>>16,t[h+3]=p>>>24):(t[h]=p>>>
24,t[h+1]=p>>>16,t[h+2]=p>>>8,t[h+3]=p)}}digest(){let{buffer:t,outputLen:n}=this;this.digestInto(t);let r=t.slice(0,n);return this.
destroy(),r}_cloneIntoMeta(t){let{buffer:n,length:r,finished:o,destroyed:s,pos:i}=this;return t.destroyed=s,t.finished=o,
t.length=r,t.pos=i,i&&t.buffer.set(n),t}clone(){return this._cloneInto()}};var Ce=Uint32Array.from([1779033703,4089235720,3144134277,2227873595,1013904242,4271175723,2773480762,1595750129,1359893119,
2917565137,2600822924,725511199,528734635,4215389547,1541459225,327033209]);var Yo=["dkLen","key","salt","personalization"],J=Int32Array.from([4089235720,1779033703,2227873595,3144134277,4271175723,
1013904242,1595750129,2773480762,2917565137,1359893119,725511199,2600822924,4215389547,528734635,327033209,1541459225]),
Zo=(()=>{let e=new Uint8Array(192);for(let t=0;t<192;t++)e[t]=Xn[t]<<1;return e})(),fe=Vn;function zo(e,t={},n,r,o){if(ct(
n),e<=0||e>n)throw new Error('"dkLen" must be 1..'+n+", got "+e);let{key:s,salt:i,personalization:c}=t;if(s!==void 0&&(rt(
s,void 0,"key"),s.length<1||s.length>n))throw new Error('"key" expected to be undefined or of length=1..'+n);i!==void 0&&
rt(i,r,"salt"),c!==void 0&&rt(c,o,"personalization")}var He=class{S;buffer;buffer32;words;finished=!1;destroyed=!1;length=0;pos=0;blockLen;outputLen;canXOF=!1;constructor(t,n,r){
ct(t),ct(n),this.blockLen=t,this.outputLen=n,this.buffer=new Uint8Array(t),this.words=r||Uint32Array,this.buffer32=new this.
words(this.buffer.buffer,0,t>>>2)}update(t){_t(this),rt(t);let{blockLen:n,buffer:r,buffer32:o}=this,s=t.length,i=t.byteOffset,
c=t.buffer;for(let u=0;u<s;){this.pos===n&&(fe(o),this.compress(o,0,!1),fe(o),this.pos=0);let d=Math.min(n-this.pos,s-u),
l=i+u;if(se&&d===n&&!(l%4)&&u+d<s){let h=new this.words(c,l,Math.floor((s-u)/4));for(let p=0;u+n<s;p+=o.length,u+=n)this.
length+=n,this.compress(h,p,!1);continue}r.set(u===0&&d===s?t:t.subarray(u,u+d),this.pos),this.pos+=d,this.length+=d,u+=
d}return this}digestInto(t){if(_t(this),re(t,this),t.byteOffset&3)throw new RangeError('"output" expected 4-byte aligned\
 byteOffset, got '+t.byteOffset);let{pos:n,buffer32:r}=this;this.finished=!0,this.buffer.fill(0,n),fe(r),this.compress(r,
0,!0),fe(r);let o=this.get(),s=t===this.buffer?r:oe(t),i=Math.floor(this.outputLen/4);for(let l=0;l<i;l++)s[l]=ie(o[l]);
let c=this.outputLen%4;if(!c)return;let u=i*4,d=o[i];for(let l=0;l<c;l++)t[u+l]=d>>>8*l}digest(){let{buffer:t,outputLen:n}=this;
this.digestInto(t);let r=t.slice(0,n);return this.destroy(),r}_cloneInto(t){let{buffer:n,length:r,finished:o,destroyed:s,
outputLen:i,pos:c}=this;return t||=new this.constructor({dkLen:i}),this.S&&t.S.set(this.S),t.buffer.set(n),t.destroyed=s,
t.finished=o,t.length=r,t.pos=c,t.outputLen=i,t}clone(){return this._cloneInto()}},We=class extends He{S=J.slice();constructor(t={}){
t=Zn({},t,"opts",Yo);let n=t.dkLen===void 0?64:t.dkLen;super(128,n,Int32Array),zo(n,t,64,16,16);let{key:r,personalization:o,
salt:s}=t,i=0;r!==void 0&&(rt(r,void 0,"key"),i=r.length);let c=this.S;if(c[0]^=this.outputLen|i<<8|65536|1<<24,s!==void 0){
let u=oe(Fe(s));for(let d=0;d<4;d++)c[8+d]^=ie(u[d])}if(o!==void 0){let u=oe(Fe(o));for(let d=0;d<4;d++)c[12+d]^=ie(u[d])}
if(r!==void 0){let u=new Uint8Array(this.blockLen);u.set(r),this.update(u),xt(u)}}get(){return this.S}compress(t,n,r){let o=this.
length,s=this.S,i=s[0],c=s[1],u=s[2],d=s[3],l=s[4],h=s[5],p=s[6],T=s[7],S=s[8],I=s[9],x=s[10],F=s[11],M=s[12],A=s[13],m=s[14],
w=s[15],g=J[0],L=J[1],N=J[2],U=J[3],v=J[4],R=J[5],k=J[6],$=J[7],q=J[8]^(o|0),D=J[9]^(o/4294967296|0),y=J[10],E=J[11],O=r?
~J[12]:J[12],B=r?~J[13]:J[13],C=J[14],G=J[15],f=0,a=0,b=0,z=Zo;for(let K=0;K<192;K+=16)b=z[K],a=i+S|0,f=+(a>>>0<i>>>0),i=
a+t[n+b]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+I|0)+t[n+b+1]|0)+f|0,f=D^c,a=q^i,D=a,q=f,a=g+q|0,L=(L+D|0)+ +(a>>>0<g>>>0)|0,g=a,
f=I^L,a=S^g,I=f>>>24|a<<8,S=f<<8|a>>>24,b=z[K+1],a=i+S|0,f=+(a>>>0<i>>>0),i=a+t[n+b]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+I|0)+
t[n+b+1]|0)+f|0,f=D^c,a=q^i,D=f>>>16|a<<16,q=f<<16|a>>>16,a=g+q|0,L=(L+D|0)+ +(a>>>0<g>>>0)|0,g=a,f=I^L,a=S^g,I=f<<1|a>>>
31,S=f>>>31|a<<1,b=z[K+2],a=u+x|0,f=+(a>>>0<u>>>0),u=a+t[n+b]|0,f=f+ +(u>>>0<a>>>0)|0,d=((d+F|0)+t[n+b+1]|0)+f|0,f=E^d,a=
y^u,E=a,y=f,a=N+y|0,U=(U+E|0)+ +(a>>>0<N>>>0)|0,N=a,f=F^U,a=x^N,F=f>>>24|a<<8,x=f<<8|a>>>24,b=z[K+3],a=u+x|0,f=+(a>>>0<u>>>
0),u=a+t[n+b]|0,f=f+ +(u>>>0<a>>>0)|0,d=((d+F|0)+t[n+b+1]|0)+f|0,f=E^d,a=y^u,E=f>>>16|a<<16,y=f<<16|a>>>16,a=N+y|0,U=(U+
E|0)+ +(a>>>0<N>>>0)|0,N=a,f=F^U,a=x^N,F=f<<1|a>>>31,x=f>>>31|a<<1,b=z[K+4],a=l+M|0,f=+(a>>>0<l>>>0),l=a+t[n+b]|0,f=f+ +(l>>>
0<a>>>0)|0,h=((h+A|0)+t[n+b+1]|0)+f|0,f=B^h,a=O^l,B=a,O=f,a=v+O|0,R=(R+B|0)+ +(a>>>0<v>>>0)|0,v=a,f=A^R,a=M^v,A=f>>>24|a<<
8,M=f<<8|a>>>24,b=z[K+5],a=l+M|0,f=+(a>>>0<l>>>0),l=a+t[n+b]|0,f=f+ +(l>>>0<a>>>0)|0,h=((h+A|0)+t[n+b+1]|0)+f|0,f=B^h,a=
O^l,B=f>>>16|a<<16,O=f<<16|a>>>16,a=v+O|0,R=(R+B|0)+ +(a>>>0<v>>>0)|0,v=a,f=A^R,a=M^v,A=f<<1|a>>>31,M=f>>>31|a<<1,b=z[K+
6],a=p+m|0,f=+(a>>>0<p>>>0),p=a+t[n+b]|0,f=f+ +(p>>>0<a>>>0)|0,T=((T+w|0)+t[n+b+1]|0)+f|0,f=G^T,a=C^p,G=a,C=f,a=k+C|0,$=
($+G|0)+ +(a>>>0<k>>>0)|0,k=a,f=w^$,a=m^k,w=f>>>24|a<<8,m=f<<8|a>>>24,b=z[K+7],a=p+m|0,f=+(a>>>0<p>>>0),p=a+t[n+b]|0,f=f+
+(p>>>0<a>>>0)|0,T=((T+w|0)+t[n+b+1]|0)+f|0,f=G^T,a=C^p,G=f>>>16|a<<16,C=f<<16|a>>>16,a=k+C|0,$=($+G|0)+ +(a>>>0<k>>>0)|
0,k=a,f=w^$,a=m^k,w=f<<1|a>>>31,m=f>>>31|a<<1,b=z[K+8],a=i+x|0,f=+(a>>>0<i>>>0),i=a+t[n+b]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+
F|0)+t[n+b+1]|0)+f|0,f=G^c,a=C^i,G=a,C=f,a=v+C|0,R=(R+G|0)+ +(a>>>0<v>>>0)|0,v=a,f=F^R,a=x^v,F=f>>>24|a<<8,x=f<<8|a>>>24,
b=z[K+9],a=i+x|0,f=+(a>>>0<i>>>0),i=a+t[n+b]|0,f=f+ +(i>>>0<a>>>0)|0,c=((c+F|0)+t[n+b+1]|0)+f|0,f=G^c,a=C^i,G=f>>>16|a<<
16,C=f<<16|a>>>16,a=v+C|0,R=(R+G|0)+ +(a>>>0<v>>>0)|0,v=a,f=F^R,a=x^v,F=f<<1|a>>>31,x=f>>>31|a<<1,b=z[K+10],a=u+M|0,f=+(a>>>
0<u>>>0),u=a+t[n+b]|0,f=f+ +(u>>>0<a>>>0)|0,d=((d+A|0)+t[n+b+1]|0)+f|0,f=D^d,a=q^u,D=a,q=f,a=k+q|0,$=($+D|0)+ +(a>>>0<k>>>
0)|0,k=a,f=A^$,a=M^k,A=f>>>24|a<<8,M=f<<8|a>>>24,b=z[K+11],a=u+M|0,f=+(a>>>0<u>>>0),u=a+t[n+b]|0,f=f+ +(u>>>0<a>>>0)|0,d=
((d+A|0)+t[n+b+1]|0)+f|0,f=D^d,a=q^u,D=f>>>16|a<<16,q=f<<16|a>>>16,a=k+q|0,$=($+D|0)+ +(a>>>0<k>>>0)|0,k=a,f=A^$,a=M^k,A=
f<<1|a>>>31,M=f>>>31|a<<1,b=z[K+12],a=l+m|0,f=+(a>>>0<l>>>0),l=a+t[n+b]|0,f=f+ +(l>>>0<a>>>0)|0,h=((h+w|0)+t[n+b+1]|0)+f|
0,f=E^h,a=y^l,E=a,y=f,a=g+y|0,L=(L+E|0)+ +(a>>>0<g>>>0)|0,g=a,f=w^L,a=m^g,w=f>>>24|a<<8,m=f<<8|a>>>24,b=z[K+13],a=l+m|0,
f=+(a>>>0<l>>>0),l=a+t[n+b]|0,f=f+ +(l>>>0<a>>>0)|0,h=((h+w|0)+t[n+b+1]|0)+f|0,f=E^h,a=y^l,E=f>>>16|a<<16,y=f<<16|a>>>16,
a=g+y|0,L=(L+E|0)+ +(a>>>0<g>>>0)|0,g=a,f=w^L,a=m^g,w=f<<1|a>>>31,m=f>>>31|a<<1,b=z[K+14],a=p+S|0,f=+(a>>>0<p>>>0),p=a+t[n+
b]|0,f=f+ +(p>>>0<a>>>0)|0,T=((T+I|0)+t[n+b+1]|0)+f|0,f=B^T,a=O^p,B=a,O=f,a=N+O|0,U=(U+B|0)+ +(a>>>0<N>>>0)|0,N=a,f=I^U,
a=S^N,I=f>>>24|a<<8,S=f<<8|a>>>24,b=z[K+15],a=p+S|0,f=+(a>>>0<p>>>0),p=a+t[n+b]|0,f=f+ +(p>>>0<a>>>0)|0,T=((T+I|0)+t[n+b+
1]|0)+f|0,f=B^T,a=O^p,B=f>>>16|a<<16,O=f<<16|a>>>16,a=N+O|0,U=(U+B|0)+ +(a>>>0<N>>>0)|0,N=a,f=I^U,a=S^N,I=f<<1|a>>>31,S=
f>>>31|a<<1;s[0]^=i^g,s[1]^=c^L,s[2]^=u^N,s[3]^=d^U,s[4]^=l^v,s[5]^=h^R,s[6]^=p^k,s[7]^=T^$,s[8]^=S^q,s[9]^=I^D,s[10]^=x^
y,s[11]^=F^E,s[12]^=M^O,s[13]^=A^B,s[14]^=m^C,s[15]^=w^G}destroy(){this.destroyed=!0,xt(this.buffer32,this.S)}},Jn=de(e=>new We(
e));function Ko(e,t,n){e[t]=n>>>24,e[t+1]=n>>>16,e[t+2]=n>>>8,e[t+3]=n}var tr=(()=>{let e=new Uint32Array(160),t=BigInt,n=t(2),r=t(3),o=t(2**32);for(let s=2,i=0;i<160;s++){let c=2;for(;s%c;)c++;
if(c<s)continue;let u=t(s)<<t(192),d=t(Math.ceil(Math.cbrt(s)*2**40))<<t(24),l;do l=d,d=(n*l+u/(l*l))/r;while(d<l);e[i++]=
Number(l/o),e[i++]=Number(l%o)}return e})(),le=new Uint32Array(16),he=new Uint32Array(16),Xo=new Int32Array(16),Ge=!1;function nr(e,t,n){
let r=e[0]|0,o=e[1]|0,s=e[2]|0,i=e[3]|0,c=e[4]|0,u=e[5]|0,d=e[6]|0,l=e[7]|0,h=e[8]|0,p=e[9]|0,T=e[10]|0,S=e[11]|0,I=e[12]|
0,x=e[13]|0,F=e[14]|0,M=e[15]|0;for(let m=0;m<80;m++){let w=m&15;if(m>=16){let y=t[w+1&15],E=n[w+1&15],O=t[w+14&15],B=n[w+
14&15],C=y>>>1^E<<31^y>>>8^E<<24^y>>>7,G=y<<31^E>>>1^y<<24^E>>>8^y<<25^E>>>7,f=O>>>19^B<<13^O<<3^B>>>29^O>>>6,a=O<<13^B>>>
19^O>>>29^B<<3^O<<26^B>>>6,b=n[w+9&15]+n[w]+(G>>>0)+(a>>>0);t[w]=t[w+9&15]+t[w]+C+f+(b/2**32|0),n[w]=b}let g=h>>>14^p<<18^
h>>>18^p<<14^h<<23^p>>>9,L=h<<18^p>>>14^h<<14^p>>>18^h>>>9^p<<23,N=(M>>>0)+tr[2*m+1]+n[w]+((x^p&(S^x))>>>0)+(L>>>0),U=F+
tr[2*m]+t[w]+(I^h&(T^I))+g,v=r>>>28^o<<4^r<<30^o>>>2^r<<25^o>>>7,R=r<<4^o>>>28^r>>>2^o<<30^r>>>7^o<<25,k=r&s^c&(r^s),$=o&
i^u&(o^i);F=I,M=x,I=T,x=S,T=h,S=p;let q=(l>>>0)+N;h=d+U+(q/2**32|0)|0,p=q|0,d=c,l=u,c=s,u=i,s=r,i=o;let D=N+(R>>>0)+($>>>
0);r=U+v+k+(D/2**32|0)|0,o=D|0}let A=(e[1]>>>0)+(o>>>0);e[0]+=r+(A/2**32|0),e[1]=A,A=(e[3]>>>0)+(i>>>0),e[2]+=s+(A/2**32|
0),e[3]=A,A=(e[5]>>>0)+(u>>>0),e[4]+=c+(A/2**32|0),e[5]=A,A=(e[7]>>>0)+(l>>>0),e[6]+=d+(A/2**32|0),e[7]=A,A=(e[9]>>>0)+(p>>>
0),e[8]+=h+(A/2**32|0),e[9]=A,A=(e[11]>>>0)+(S>>>0),e[10]+=T+(A/2**32|0),e[11]=A,A=(e[13]>>>0)+(x>>>0),e[12]+=I+(A/2**32|
0),e[13]=A,A=(e[15]>>>0)+(M>>>0),e[14]+=F+(A/2**32|0),e[15]=A}function er(e,t,n){if(n+4<=t)return e[n]<<24|e[n+1]<<16|e[n+
2]<<8|e[n+3];let r=0;for(let o=0;o<4&&n+o<=t;o++)r|=(n+o<t?e[n+o]:128)<<24-8*o;return r}function Qo(e,t,n,r,o,s,i){o.set(
n);let c=t<112?128:256;for(let d=0;d<c;d+=128){for(let l=0;l<16;l++)s[l]=er(e,t,d+l*8),i[l]=er(e,t,d+l*8+4);d+128===c&&(i[15]=
t*8),nr(o,s,i)}let u=new Uint8Array(r);for(let d=0;d<r;d+=4)Ko(u,d,o[d>>>2]);return u}function Jo(e,t,n,r){let o=!Ge,s=o?
Xo:new Int32Array(16),i=o?le:new Uint32Array(16),c=o?he:new Uint32Array(16);o&&(Ge=!0);try{return Qo(e,t,n,r,s,i,c)}finally{
xt(s,i,c),o&&(Ge=!1)}}function ts(e,t){let n=e.outputLen;return De(e,239,(r,o)=>Jo(r,o,t,n))}var Ve=class extends ue{S;constructor(t,n){
super(128,t,16,!1),this.S=new Int32Array(n)}get(){return this.S}_cloneInto(t){return(t||=new this.constructor).S.set(this.
S),this._cloneIntoMeta(t)}process(t,n){for(let r=0;r<16;r++,n+=8)le[r]=t.getUint32(n),he[r]=t.getUint32(n+4);nr(this.S,le,
he)}roundClean(){xt(le,he)}destroy(){this.destroyed=!0,xt(this.buffer,this.S)}},Ye=class extends Ve{constructor(){super(
64,Ce)}};var Ze=ts(de(()=>new Ye,Kn(3)),Ce);function pe(...e){return Jn(Bt(e),{dkLen:32})}var Et=0,rr=1;function or(e){let t=e.getKeyScheme();if(t!=="ED25519")throw new TypeError(`The ledger accepts only Ed2551\
9 keys, not ${t}.`);return jn(pe(Uint8Array.of(Et),e.getPublicKey().toRawBytes()))}var sr=64;function ir(e,t){return vn(e,Math.floor((sr-1)/t))}var ft=class{#t=new vt;#n=0;#e=0;#r=0;#s=0n;get staked(){return this.#s}reserveSpace(t,n){
return this.#o(10).u64(t).u32(n),this.#e++}registerBlob(t,n,r,o,s){return this.#o(20,t).blobId(n).fixed(r).u64(o).u8(rr).
bool(s),this.#e++}extendBlob(t,n){this.#o(22,t).u32(n),this.#r++}deleteBlob(t){this.#o(24,t)}burnBlob(t){this.#o(25,t)}setAttribute(t,n,r){
this.#o(29,t).string(n).string(r)}shareBlob(t){return this.#o(32,t),this.#e++}fundSharedBlob(t,n){this.#o(33,t).u64(n)}stake(t,n){
return this.#o(90,t).u64(n),this.#s+=n,this.#e++}requestWithdrawal(t){this.#o(91,t)}withdrawStake(t){this.#o(92,t)}voteWithStake(t,n,r){
this.#o(119,t).objectId(n).bool(r)}toBytes({networkId:t,sender:n,nonce:r,expiryEpoch:o,maxFee:s,salt:i}){let c=s!==void 0&&
this.#r===this.#n,u=i!==void 0&&this.#n<sr&&!c,d=new vt().u8(s===void 0?1:2);return d.objectId(t).objectId(n).u64(r).u32(
o),d.uleb(this.#n+Number(u)).fixed(this.#t.toBytes()),u&&d.uleb(115).fixed(i),(s===void 0?d:d.u64(s)).toBytes()}async sign(t,n){
let r=this.toBytes(t),o=pe(zt("walrus-cloud/tx/1"),r),s=await n.sign(o);if(s.length!==64)throw new TypeError(`The signer\
 returned ${s.length} bytes, but an Ed25519 signature has 64.`);let i=new vt().fixed(r).u8(Et).fixed(s).fixed(n.getPublicKey().
toRawBytes()).toBytes();return{digest:o,bytes:i}}#o(t,n){this.#n++;let r=this.#t.uleb(t);return n===void 0?r:typeof n=="\
string"?r.u8(0).objectId(n):r.u8(1).u16(n)}};async function ar(e,t,n,r){if(n<Rt)throw new RangeError(`A stake must be at least 1 WAL. The amount is ${nt(n>0n?n:0n)}.`);
let o=t.startsWith("0x")?St(t):(await It(e,r)).find(({name:i})=>i===t)?.id;if(o===void 0)throw new H("NotFound",`There i\
s no storage node ${JSON.stringify(t)}.`);let s=new ft;return{transaction:s,created:s.stake(o,n),warnings:await Mn(e,o,r)}}
async function cr(e,{address:t,height:n},r,o,s){let i=St(r),c=(await qn(e,n,s)).find(p=>p.id===i);if(!c)throw new H("Not\
Found",`Proposal ${i} is not open. Voting ends with the epoch of a proposal.`);let d=(await ee(e,t,n,s)).filter(({canVote:p,
votes:T})=>p&&T.every(S=>S.proposal!==i)),[l,...h]=ir(d,1).map(p=>es(p,i,o));if(!l)throw new H("Refused",`Account ${t} h\
as no active stake that has not voted on this proposal.`);return{proposal:c,ballots:[l,...h]}}function es(e,t,n){let r=new ft;
for(let o of e)r.voteWithStake(o.id,t,n);return{transaction:r,principal:e.reduce((o,s)=>o+s.principal,0n)}}var ns=j({networkId:at,epoch:W,epochStart:P(Ue),epochDurationMs:W,maxEpochsAhead:W,nShards:W,prices:j({storagePricePerUnit:X,
readPricePerMib:P(X)}),head:j({time:Ue,height:P(W)}),fees:P(j({storeFee:X,defaultMaxFee:X}))});function dr(e,t){let n=(r,o)=>{
let s=ns(r,o);return ht(s.nShards>=4&&s.nShards<=1e3,`no network has ${s.nShards} shards`),ht(s.epochDurationMs>0&&s.maxEpochsAhead>
0,"the network has no epochs"),s};return e.get("v1/ledger/info",{},n,t)}var rs=j({balance:X,nonce:W});async function ur(e,t,n,r){
try{return await e.get(`v1/ledger/accounts/${t}`,{limit:1,minHeight:n},rs,r)}catch(o){if(o instanceof H&&o.reason==="ACC\
OUNT_NOT_FOUND")return;throw o}}var os=(e,t)=>new Map([...Zt(e??{},t)].map(([n,r])=>[n,V(r,"an attribute")])),ze=j({id:at,
blobId:Pe,certifiedEpoch:P(W),deletable:st,storage:j({endEpoch:W,storageSize:X}),attributes:os});function Ke(e,t,n){let r=(o,s)=>{
let i=Zt(o,s);if(i.get("type")==="sharedBlob")return ze(i.get("blob"),"blob");if(i.get("type")==="blob")return ze(o,s);throw new H(
"NotFound",`Object ${t} is not a blob.`)};return e.get(`v1/ledger/objects/${t}`,{},r,n)}var Fa=j({objects:et(ze),after:P(
at)});var ss=j({blobId:Pe,endEpoch:P(W),encodingType:P(V),unreadable:P(st),permanentEndEpoch:P(W),owned:P(et(j({objectId:at,endEpoch:W,
deletable:st,contentType:P(V)}))),kept:P(j({objectId:at,endEpoch:W,funds:X,fundedUntilEpoch:W}))}),qa=j({renewalFee:X,blobs:et(
ss)});var Ma=j({maxBodySize:P(X),maxBlobSize:P(X)});var Da=j({compactPacks:P(st),balancedPacks:P(st)});var Ca=j({url:V});var is=j({activation:P(W),leaves:P(W),payout:P(X)}),fr={height:W,reason:P(V),cost:j({storage:X,write:X,other:X})},as=j({
...fr,events:et(j({fields:is}))}),cs=j({receipt:P(j(fr)),oldest:W,hasOlder:st});async function lr(e,t,n){try{for(let r;;){
let{receipt:o,oldest:s,hasOlder:i}=await e.get(`v1/ledger/transactions/${t}`,{from:n,before:r},cs,void 0);if(o)return o;
if(s<=n)return"absent";if(!i||s>=(r??1/0))return"unknown";r=s}}catch(r){if(r instanceof H&&(!r.isTransient||r.reason==="\
EVENTS_UNREADABLE"))return"unknown";throw r}}async function me(e,t,n){let r={"Content-Type":"application/octet-stream",Accept:"\
application/json"};return(await e.send(`v1/ledger/${t}`,{method:"POST",headers:r,body:n})).json(as)}function ye({events:e},t){
return e.map(n=>n.fields[t]).find(n=>n!==void 0)}var ot=class extends Error{},ds="This proposal is closed. Voting ends with the epoch in which a change was proposed.",Xe="\
This wallet does not have enough WAL.",hr="The gateway cannot tell whether this transaction took effect. Check the balan\
ce before you repeat it.",us=new Map([["EStakeBelowThreshold","A stake must be at least 1 WAL."],["EInsufficientBalance",
Xe],["EPoolIsNotActive","This node no longer accepts stake."],["EObjectNotFound","This stake or file no longer exists."],
["ENotOwner","This stake or file belongs to another account."],["ENotStaked","The withdrawal of this stake has been requ\
ested already."],["EWithdrawDirectly","This stake needs no request. It can be withdrawn at once."],["ENotWithdrawing","T\
his stake has become active, so its withdrawal must be requested first."],["EWithdrawEpochNotReached","This stake cannot\
 be withdrawn yet."],["EDuplicateVote","These stakes have voted on this proposal already."],["EStakeNotActive","Only a s\
take that is active in this epoch can vote."],["EInvalidEpochsAhead","The network does not store files for that long. Tr\
y fewer epochs."],["EStorageExceeded","The network does not have enough free space."],["EResourceBounds","This file has \
expired."],["ENotCertified","The nodes have not confirmed that they hold this file."],["EBlobNotDeletable","This file wa\
s stored as permanent."],["EFeeTooLow","The fee has risen above the limit that you confirmed. Try again."],["EWrongNonce",
"Another transaction of this wallet came first, so this one has no effect. Check what that one did before you try again."],
["EExpiredTransaction","The transaction expired before it reached the ledger, so it has no effect."],["EWrongNetwork","T\
he transaction was signed for another network, so it has no effect here."]]);function Nt(e,t){return t&&e==="EObjectNotF\
ound"?ds:us.get(e)??`The ledger refuses this, for the reason ${e}.`}function we(e){return e===void 0?"Outcome unknown":e?
"Done":"Not done"}function Qe(e){return e instanceof H&&e.code==="Refused"&&/^E[A-Z][a-z]/.test(e.reason??"")?e.reason:void 0}
function ge(e){let t=e instanceof H&&e.status!==void 0?Qe(e):void 0;return t!==void 0?Nt(t,!1):e instanceof H&&e.isTransient?
"The gateway cannot be reached from this browser. Try again later.":e instanceof Error?e.message:String(e)}function pt(e){
return e.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,t=>`\\u${t.charCodeAt(0).toString(16).padStart(4,"0")}`)}function pr(e){
return/^[\w./:-]+$/.test(e)?e:`'${pt(e).replaceAll("'","'\\''")}'`}function Mt(e){return`${e.slice(0,6)}\u2026${e.slice(
-4)}`}var fs=new Map([["stake",ls],["request",hs],["withdraw",ps],["vote",ms],["extend",ys],["delete",ws]]);function mr(e,t){let n=fs.
get(e);if(!n)throw new TypeError(`The wallet has no action ${JSON.stringify(e)}.`);return n(t)}async function ls({gateway:e,
fields:t}){let n=$n(t.get("amount")??"");if(n===void 0)throw new ot("Enter an amount of WAL, such as 100 or 1.5.");let r=(await It(
e)).find(({id:d})=>d===t.get("node"));if(!r)throw new ot("Choose a node.");let{transaction:o,warnings:s}=await ar(e,r.id,
n),i=s.map(d=>`Warning: ${pt(d)} `).join(""),c=/^[A-Za-z][\w.-]*$/.test(r.name),u=`${nt(n)} with ${c?r.name:`\u201C${pt(
r.name)}\u201D (${Mt(r.id)})`}`;return{title:`Stake ${u}?`,transaction:o,command:["stake","--node",c?r.name:r.id,"--amou\
nt",Fn(n)],done:`You have staked ${u}.`,describe:d=>`${i}The stake with node ${Mt(r.id)} earns and votes from epoch ${ye(
d,"activation")}. Once it is active, a withdrawal takes up to two epochs.`}}async function yr({gateway:e,owner:t,fields:n}){
let r=(await ee(e,t,0)).find(({id:o})=>o===n.get("stake"));if(!r)throw new ot("This wallet no longer has this stake.");return{
...r,subject:`${nt(r.principal)} with ${pt(r.nodeName)}`}}async function hs(e){let{id:t,node:n,subject:r}=await yr(e),o=new ft;
return o.requestWithdrawal(t),{title:`Request the withdrawal of ${r}?`,transaction:o,command:["request-withdraw-stake",n,
t],done:`You have requested the withdrawal of ${r}.`,describe:s=>`The stake stays with its node until epoch ${ye(s,"leav\
es")} begins. You can then withdraw it with its rewards. A request cannot be taken back.`}}async function ps(e){let{id:t,
subject:n}=await yr(e),r=new ft;return r.withdrawStake(t),{title:`Withdraw the stake of ${n}?`,transaction:r,command:["w\
ithdraw-stake",t],done:`You have withdrawn the stake of ${n}.`,describe:o=>`The wallet receives ${nt(ye(o,"payout")??0n)}\
.`}}async function ms({gateway:e,owner:t,fields:n}){let r=n.get("side")==="for"?"for":"against",{proposal:o,ballots:s}=await cr(
e,{address:t,height:0},n.get("proposal")??"",r==="for"),[{transaction:i,principal:c}]=s,u=nt(c),d=s.length>1?" Your stak\
es do not fit into one transaction, so vote again with the others.":"";return{title:`Vote ${r} \u201C${pt(o.title)}\u201D?`,
transaction:i,isVote:!0,command:["vote",o.id,`--${r}`],done:`You have voted ${r} with ${u}.${d}`,describe:()=>`${pt(o.details)}\
 Your ${u} count ${r} it, whatever their nodes vote. A vote is final.${d}`}}async function ys({gateway:e,fields:t}){let n=t.
get("epochs")?.trim()??"";if(!/^[1-9]\d{0,5}$/.test(n))throw new ot("Enter a whole number of epochs.");let r=St(t.get("o\
bject")??""),{blobId:o,storage:s}=await Ke(e,r,void 0),i=new ft;i.extendBlob(r,Number(n));let c=s.endEpoch+Number(n);return{
title:`Extend this file by ${n} ${n==="1"?"epoch":"epochs"}?`,transaction:i,command:["extend","--blob-obj-id",r,"--epoch\
s-extended",n],done:`The file is now stored until epoch ${c} begins.`,describe:()=>`Blob ${o} then expires when epoch ${c}\
 begins, instead of epoch ${s.endEpoch}.`}}async function ws({gateway:e,fields:t}){let n=St(t.get("object")??""),{blobId:r}=await Ke(
e,n,void 0),o=new ft;return o.deleteBlob(n),{title:"Delete this file?",transaction:o,command:["delete","--object-ids",n],
done:"You have deleted the file.",describe:()=>`Your copy of blob ${r} is deleted, and nothing is refunded. Copies that \
others have stored stay readable.`}}var be=class{closed;#t=_("h2",{id:"wallet-question"},"One moment");#n=_("div",{});#e=_("p",{role:"status"});#r=jt("Cance\
l",()=>this.#o.close());#s=_("div",{className:"buttons"},this.#r);#o=_("dialog",{className:"wallet"},this.#t,this.#n,this.#e,
this.#s);constructor(){this.#o.setAttribute("aria-labelledby",this.#t.id),this.closed=new Promise(t=>this.#o.addEventListener(
"close",()=>t())).then(()=>this.#o.remove()),document.body.append(this.#o),this.#o.showModal(),this.#r.focus()}ask(t,{effect:n,
costs:r},o){let s=r.map(([u,d])=>_("div",{},_("dt",{},u),_("dd",{},d))),i=_("button",{type:"button",className:"link",title:"\
Copy the command"},"Copy");i.dataset.copy=o,this.#t.textContent=t,this.#n.replaceChildren(_("p",{id:"wallet-effect"},n),
_("dl",{className:"facts"},...s),_("p",{className:"quiet"},"The same with the command:",i),_("pre",{},o)),this.#o.setAttribute(
"aria-describedby","wallet-effect");let c=new Promise(u=>{let l=jt("Confirm",()=>{l.disabled=!0,this.#r.textContent="Clo\
se",this.#r.focus(),u(!0)},"button filled");this.#s.append(l)});return Promise.race([c,this.closed.then(()=>!1)])}showProgress(t){
this.#e.textContent=t}showOutcome({isDone:t,text:n}){this.#t.textContent=we(t),this.#n.replaceChildren(),this.#o.removeAttribute(
"aria-describedby"),this.#e.textContent=n,this.#r.textContent="Close",this.#s.querySelector(".filled")?.remove()}};var xe="walrus-wallet-sent:",wr="walrus-wallet-sent",gs=10,gr=j({digest:V,networkId:V,sender:V,time:W,title:V,command:V,
outcome:P(j({isDone:P(st),text:V,height:P(W)}))});function Ee(e,t){return Object.entries(localStorage).filter(([n])=>n.startsWith(
xe)).map(([,n])=>yt(n,gr)).filter(n=>n.networkId===e&&n.sender===t).sort((n,r)=>r.time-n.time)}function br({networkId:e,
sender:t},{command:n}){let r=()=>Ee(e,t).filter(s=>s.command===n.join(" ")&&s.outcome?.isDone),o=new Set(r().map(s=>s.digest));
return()=>r().some(s=>!o.has(s.digest))}function xr(e,{networkId:t,sender:n},{title:r,command:o}){for(let s of Ee(t,n).slice(
gs-1))localStorage.removeItem(xe+s.digest);Ar({digest:e,networkId:t,sender:n,time:Date.now(),title:r,command:o.join(" "),
outcome:void 0})}function Er(e,t){let n=localStorage.getItem(xe+e);n!==null&&Ar({...yt(n,gr),outcome:t})}function Tr(e){
addEventListener("storage",e),addEventListener(wr,e)}function Ar(e){localStorage.setItem(xe+e.digest,JSON.stringify(e)),
dispatchEvent(new Event(wr))}function Sr(e){let t=_("h2",{id:"sent"},"Your recent transactions"),n=_("ul",{className:"transactions"},...e.map(bs)),r=_(
"p",{className:"quiet"},"This list has those that you have sent from this browser.");document.querySelector(".wallet-his\
tory")?.replaceChildren(...e.length>0?[t,n,r]:[])}function bs({digest:e,time:t,title:n,outcome:r}){let o=r?.isDone===!1?
"badge bad":"badge",s=_("span",{className:o},r?we(r.isDone):"Not answered yet"),i=new Date(t).toISOString(),c=_("p",{className:"\
quiet"},_("time",{dateTime:i},i.slice(0,16).replace("T"," ")));if(r?.height!==void 0||r?.isDone===void 0){let d=`ledger/\
transactions/${e}${r?.height===void 0?"":`?block=${r.height}`}`;c.append(" \xB7 ",_("a",{className:"id",href:d},Mt(e)))}
let u=r&&!r.isDone?[_("p",{},r.text)]:[];return _("li",{},_("p",{},n.replace(/\?$/,"")," ",s),...u,c)}function Ae(e,t,n=()=>{}){if(!Array.isArray(e))throw new TypeError(`"${t}" expected array, got type=${typeof e}`);for(let r=0;r<
e.length;r++)n(e[r],`${t}[${r}]`);return e}var it=(e,t,n)=>rt(e,t,n),kt=ct;function wt(e,t="object"){if(e===null||typeof e!="object"||Array.isArray(e)||ArrayBuffer.isView(e)||Object.prototype.toString.
call(e)!=="[object Object]")throw new TypeError(t==="object"?"expected valid options object":`"${t}" expected object, go\
t type=${typeof e}`);return e}var Or=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function Y(e,t){let n=e;if(Or(n,t))
return e[t];if(t in n){for(let r=Object.getPrototypeOf(n);r!==null;r=Object.getPrototypeOf(r))if(Or(r,t)){if(r===Object.
prototype)return;throw new TypeError(`param "${String(t)}" is invalid: expected own property`)}}}function Tt(e,t){if(typeof e!=
"function")throw new TypeError(`"${t}" is invalid: expected function, got ${typeof e}`);return e}var jr=ae,Je=(...e)=>Me(
...e),Rr=e=>ce(e),Dt=ne,tn=e=>zn(e),Te=BigInt(0),Br=BigInt(1),xs=e=>e?`"${e}" `:"";function dt(e,t=""){if(typeof e!="boo\
lean")throw new TypeError(xs(t)+"expected boolean, got type="+typeof e);return e}function Es(e){if(typeof e=="bigint"){if(!gt(
e))throw new RangeError("positive bigint expected, got "+e)}else kt(e);return e}function Ct(e,t=""){if(typeof e!="number"){
let n=t&&`"${t}" `;throw new TypeError(n+"expected number, got type="+typeof e)}if(!Number.isSafeInteger(e)){let n=t&&`"${t}\
" `;throw new RangeError(n+"expected safe integer, got "+e)}}function Ir(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);return e===""?Te:BigInt("\
0x"+e)}function Se(e){return Ir(ae(e))}function Lt(e){return Ir(ae(bt(rt(e)).reverse()))}function en(e,t){if(ct(t),t===0)
throw new Error("zero output length is invalid");e=Es(e);let n=t*2,r=e.toString(16);if(r.length>n)throw new RangeError("\
number is too large");return ce(r.padStart(n,"0"))}function vr(e,t){return en(e,t).reverse()}function bt(e){return Uint8Array.from(it(e))}function gt(e){return typeof e=="bigint"&&Te<=e}function nn(e,t,n){return gt(e)&&gt(t)&&gt(n)&&t<=e&&e<n}function rn(e,t,n,r){
if(!nn(t,n,r))throw new RangeError("expected valid "+e+": "+n+" <= n < "+r+", got "+t)}function on(e){if(e<Te)throw new Error(
"expected non-negative bigint, got "+e);return e===Te?0:e.toString(2).length}var _r=e=>(kt(e,"n"),(Br<<BigInt(e))-Br);function lt(e,t={},n={},r="object"){wt(e,r),wt(t,"fields"),wt(n,"optFields");function o(i,c,u){let d=r==="object"?`param\
 "${String(i)}"`:`"${r}.${String(i)}"`,l;if(!u&&c==="function")l=e[i];else try{l=Y(e,i)}catch{throw new TypeError(`${d} \
is invalid: expected own property`)}if(u&&l===void 0)return;let h=typeof l;if(h!==c||l===null)throw new TypeError(`${d} \
is invalid: expected ${c}, got ${h}`)}let s=(i,c)=>Object.entries(i).forEach(([u,d])=>o(u,d,c));s(t,!1),s(n,!0)}var tt=BigInt(0),Z=BigInt(1),At=BigInt(2),Lr=BigInt(3),sn=BigInt(4),Pr=BigInt(5),Ts=BigInt(7),Ur=BigInt(8),As=BigInt(9),
Ss=BigInt(15),$r=BigInt(16),Os=BigInt("0x10000000000000000");function Q(e,t){if(t<=tt)throw new Error("mod: expected pos\
itive modulus, got "+t);let n=e%t;return n>=tt?n:t+n}function Bs(e,t,n){if(n<=Z)throw new Error("pow: expected modulus >\
 1, got "+n);if(typeof t!="bigint")throw new TypeError("invalid exponent: expected bigint, got "+typeof t);if(t<tt)throw new Error(
"invalid exponent, negatives unsupported");if(t===tt)return Z;if(t===Z)return e;let r=e%n;if(r<tt&&(r+=n),t<Os){let c=Z;
for(;t>tt;)t&Z&&(c=c*r%n),r=r*r%n,t>>=Z;return c}let o=[];for(;t>tt;)o.push(Number(t&Ss)),t>>=sn;let s=new Array(16);s[0]=
Z,s[1]=r;for(let c=2;c<16;c++)s[c]=s[c-1]*r%n;let i=s[o[o.length-1]];for(let c=o.length-2;c>=0;c--){i=i*i%n,i=i*i%n,i=i*
i%n,i=i*i%n;let u=o[c];u!==0&&(i=i*s[u]%n)}return i}function ut(e,t,n){if(n<=Z)throw new Error("pow2: expected modulus >\
 1, got "+n);if(t<tt)throw new Error("pow2: expected non-negative exponent, got "+t);let r=e;for(;t-- >tt;)r*=r,r%=n;return r}
function Nr(e,t){if(e===tt)throw new Error("invert: expected non-zero number");if(t<=Z)throw new Error("invert: expected\
 modulus > 1, got "+t);let n=Q(e,t),r=t,o=tt,s=Z;for(;n!==tt;){let c=r/n,u=r-n*c,d=o-s*c;r=n,n=u,o=s,s=d}if(r!==Z)throw new Error(
"invert: does not exist");return Q(o,t)}function an(e,t,n){let r=e;if(!r.eql(r.sqr(t),n))throw new Error("Cannot find square root")}function cn(e,t){if((e&Z)===
tt)throw new Error(t+": expected odd modulus, got "+e)}function Fr(e,t){let n=e,r=(n.ORDER+Z)/sn,o=n.pow(t,r);return an(
n,o,t),o}function js(e,t){let n=e,r=(n.ORDER-Pr)/Ur,o=n.mul(t,At),s=n.pow(o,r),i=n.mul(t,s),c=n.mul(n.mul(i,At),s),u=n.mul(
i,n.sub(c,n.ONE));return an(n,u,t),u}function Rs(e){let t=je(e),n=qr(e),r=n(t,t.neg(t.ONE)),o=n(t,r),s=n(t,t.neg(r)),i=(e+
Ts)/$r;return((c,u)=>{let d=c,l=d.pow(u,i),h=d.mul(l,r),p=d.mul(l,o),T=d.mul(l,s),S=d.eql(d.sqr(h),u),I=d.eql(d.sqr(p),u);
l=d.cmov(l,h,S),h=d.cmov(T,p,I);let x=d.eql(d.sqr(h),u),F=d.cmov(l,h,x);return an(d,F,u),F})}function qr(e){if(e<Lr)throw new Error(
"sqrt is not defined for small field");cn(e,"tonelliShanks");let t=e-Z,n=0;for(;t%At===tt;)t/=At,n++;let r=At,o=je(e);for(;Ht(
o,r)===1;)if(r++>1e3)throw new Error("Cannot find square root: probably non-prime P");if(n===1)return Fr;let s=o.pow(r,t),
i=(t+Z)/At;return function(u,d){let l=u;if(l.is0(d))return d;if(Ht(l,d)!==1)throw new Error("Cannot find square root");let h=n,
p=l.mul(l.ONE,s),T=l.pow(d,t),S=l.pow(d,i);for(;!l.eql(T,l.ONE);){if(l.is0(T))throw new Error("Cannot find square root: \
probably non-prime P");let I=1,x=l.sqr(T);for(;!l.eql(x,l.ONE);)if(I++,x=l.sqr(x),I===h)throw new Error("Cannot find squ\
are root");let F=Z<<BigInt(h-I-1),M=l.pow(p,F);h=I,p=l.sqr(M),T=l.mul(T,p),S=l.mul(S,M)}return S}}function Is(e){return cn(
e,"Fp.sqrt"),e%sn===Lr?Fr:e%Ur===Pr?js:e%$r===As?Rs(e):qr(e)}var Mr=(e,t)=>(Q(e,t)&Z)===Z,vs=["create","isValid","is0","\
neg","inv","sqrt","sqr","eql","add","sub","mul","pow","div","addN","subN","mulN","sqrN"];function Pt(e){if(wt(e,"field"),
typeof e.ORDER!="bigint")throw new TypeError('param "ORDER" is invalid: expected bigint, got '+typeof e.ORDER);Ct(e.BYTES,
"BYTES"),Ct(e.BITS,"BITS");for(let t of vs)Tt(e[t],"field."+t);if(e.BYTES<1||e.BITS<1)throw new Error("invalid field: ex\
pected BYTES/BITS > 0");if(e.ORDER<=Z)throw new Error("invalid field: expected ORDER > 1, got "+e.ORDER);return e}function Be(e,t,n=!1){Pt(e),Ae(t,"nums"),dt(n,"passZero");let r=e,o=new Array(t.length).fill(n?r.ZERO:void 0),s=t.reduce(
(c,u,d)=>r.is0(u)?c:(o[d]=c,r.mul(c,u)),r.ONE),i=r.inv(s);return t.reduceRight((c,u,d)=>r.is0(u)?c:(o[d]=r.mul(c,o[d]),r.
mul(c,u)),i),o}function Ht(e,t){Pt(e);let n=e;cn(n.ORDER,"FpLegendre");let r=(n.ORDER-Z)/At,o=n.pow(t,r),s=n.eql(o,n.ONE),i=n.eql(o,n.ZERO),
c=n.eql(o,n.neg(n.ONE));if(!s&&!i&&!c)throw new Error("invalid Legendre symbol result");return s?1:i?0:-1}function _s(e,t){if(t!==void 0&&kt(t),e<=tt)throw new Error("invalid n length: expected positive n, got "+e);if(t!==void 0&&
t<1)throw new Error("invalid n length: expected positive bit length, got "+t);let n=on(e);if(t!==void 0&&t<n)throw new Error(
`invalid n length: expected nBitLength (${t}) >= bitLen(n) (${n})`);let r=t!==void 0?t:n,o=Math.ceil(r/8);return{nBitLength:r,
nByteLength:o}}var kr=new WeakMap,Oe=class{ORDER;BITS;BYTES;isLE;ZERO=tt;ONE=Z;_lengths;_mod;constructor(t,n={}){if(t<=Z)
throw new Error("invalid field: expected ORDER > 1, got "+t);let r;this.isLE=!1,lt(n,{},{BITS:"number",sqrt:"function",isLE:"\
boolean",allowedLengths:"object",modFromBytes:"boolean"});let o=Y(n,"BITS"),s=Y(n,"sqrt"),i=Y(n,"isLE"),c=Y(n,"allowedLe\
ngths"),u=Y(n,"modFromBytes");typeof o=="number"&&(r=o),typeof s=="function"&&Object.defineProperty(this,"sqrt",{value:s,
enumerable:!0}),typeof i=="boolean"&&(this.isLE=i),c&&(this._lengths=Object.freeze(c.slice())),typeof u=="boolean"&&(this.
_mod=u);let{nBitLength:d,nByteLength:l}=_s(t,r);if(l>2048)throw new Error("invalid field: expected ORDER of <= 2048 byte\
s");this.ORDER=t,this.BITS=d,this.BYTES=l,Object.freeze(this)}create(t){return Q(t,this.ORDER)}isValid(t){if(typeof t!="\
bigint")throw new TypeError("invalid field element: expected bigint, got "+typeof t);return tt<=t&&t<this.ORDER}is0(t){return t===
tt}isValidNot0(t){return!this.is0(t)&&this.isValid(t)}isOdd(t){return(t&Z)===Z}neg(t){return Q(-t,this.ORDER)}eql(t,n){return t===
n}sqr(t){return Q(t*t,this.ORDER)}add(t,n){return Q(t+n,this.ORDER)}sub(t,n){return Q(t-n,this.ORDER)}mul(t,n){return Q(
t*n,this.ORDER)}pow(t,n){return Bs(t,n,this.ORDER)}div(t,n){return Q(t*Nr(n,this.ORDER),this.ORDER)}sqrN(t){return t*t}addN(t,n){
return t+n}subN(t,n){return t-n}mulN(t,n){return t*n}inv(t){return Nr(t,this.ORDER)}sqrt(t){let n=kr.get(this);return n||
kr.set(this,n=Is(this.ORDER)),n(this,t)}toBytes(t){return this.isLE?vr(t,this.BYTES):en(t,this.BYTES)}fromBytes(t,n=!1){
it(t),dt(n,"skipValidation");let{_lengths:r,BYTES:o,isLE:s,ORDER:i,_mod:c}=this;if(r){if(t.length<1||!r.includes(t.length)||
t.length>o)throw new Error("Field.fromBytes: expected "+r+" bytes, got "+t.length);let d=new Uint8Array(o);d.set(t,s?0:d.
length-t.length),t=d}if(t.length!==o)throw new Error("Field.fromBytes: expected "+o+" bytes, got "+t.length);let u=s?Lt(
t):Se(t);if(c&&(u=Q(u,i)),!n&&!this.isValid(u))throw new Error("invalid field element: outside of range 0..ORDER");return u}invertBatch(t){
return Be(this,t,!0)}cmov(t,n,r){return dt(r,"condition"),r?n:t}};function je(e,t={}){return Object.freeze(Oe.prototype),
new Oe(e,t)}var fn=BigInt(0),Wt=BigInt(1),Ns=BigInt(4),dn=16,Dr=128,ks=5,Cr=2**31;function Gt(e){let t=e;if(typeof t!="function")throw new TypeError(
'"Point" expected constructor, got type='+typeof e);Tt(t.fromAffine,"Point.fromAffine"),Tt(t.fromBytes,"Point.fromBytes"),
Tt(t.fromHex,"Point.fromHex"),wt(t.BASE,"Point.BASE"),wt(t.ZERO,"Point.ZERO"),Pt(t.Fp),Pt(t.Fn)}function Wr(e,t){Gt(e),Gr(
t,e);let n=Be(e.Fp,t.map(r=>r.Z));return t.map((r,o)=>e.fromAffine(r.toAffine(n[o])))}function Ls(e,t,n=1){if(kt(e,"wind\
owSize"),e<n||e>t)throw new RangeError("invalid window size, expected ["+n+".."+t+"], got W="+e)}function Ps(e,t){let n=e*
(4*t+128);if(n>Cr)throw new RangeError("invalid window size: table would need ~"+Math.ceil(n/2**20)+" MiB, max "+Cr/2**20+
" MiB")}function Us(e,t){if(e!==void 0){Tt(e,"randomBytes");try{let n=e(t);if(!Dt(n)||n.length!==t)return}catch{return}return e}}
function Gr(e,t){Ae(e,"points"),e.forEach((n,r)=>{if(!(n instanceof t))throw new Error("invalid point at index "+r)})}function $s(e,t,n){
if(!Array.isArray(e))throw new Error("array of scalars expected");e.forEach((r,o)=>{if(!(n===void 0?t.isValid(r):gt(r)&&
r<n))throw new Error("invalid scalar at index "+o)})}var Vr=new WeakMap;function un(e){return Vr.get(e)||1}function Fs(e,t){
let n=e.double(),r=[e];for(let o=1;o<t;o++)r.push(r[o-1].add(n));return r}function qs(e,t){let n=2**t,r=n/2,o=BigInt(n-1),
s=[];for(;e>fn;){let i=0;e&Wt&&(i=Number(e&o),i>=r&&(i-=n),e-=BigInt(i)),s.push(i),e>>=Wt}return s}function Ms(e,t,n){let r=2**
t,o=r/2,s=BigInt(r-1),i=BigInt(t),c=[];for(let u=0;u<n;u++){let d=Number(e&s);e>>=i,d>o&&(d-=r,e+=Wt),c.push(d)}if(e!==fn)
throw new Error("invalid wnaf");return c}function Ds(e,t,n){let r=0;for(let s of n)r=Math.max(r,s.length);let o=e;for(let s=r-
1;s>=0;s--){s!==r-1&&(o=o.double());for(let i=0;i<n.length;i++){let c=n[i][s];if(c){let u=t[i][Math.abs(c)-1>>1];o=o.add(
c<0?u.negate():u)}}}return o}var Re=class{Point;BASE;ZERO;randomBytes;wnafPrecomputes=new WeakMap;baseCanBeBlinded;bits;constructor(t,n){
Gt(t),this.randomBytes=Us(n,dn),this.Point=t,this.BASE=t.BASE,this.ZERO=t.ZERO,this.bits=t.Fn.BITS}buildWnafTable(t,n,r){
let o=Math.ceil(r/n)+1,s=2**(n-1),i=[],c=t;for(let u=0;u<o;u++){let d=c;for(let l=0;l<s;l++)i.push(d),d=d.add(c);c=i[i.length-
1].double()}return{W:n,bits:r,windows:o,comp:i}}wnafCachedCT(t,n){let{W:r,windows:o,comp:s}=t,i=2**(r-1),c=Ms(n,r,o),u=this.
ZERO,d=this.BASE;for(let l=0;l<o;l++){let h=c[l],p=l*i,T=Math.abs(h)-1,S=s[p];for(let x=1;x<i;x++)S=x===T?s[p+x]:S;let I=S.
negate();h===0?d=d.add(s[p]):u=u.add(h<0?I:S)}return{p:u,f:d}}getWnafPrecomputes(t,n,r,o){let s=this.wnafPrecomputes.get(
n),i=s?.find(c=>c.W===t&&c.bits===r);return i||(i=this.buildWnafTable(n,t,r),typeof o=="function"&&(i={...i,comp:o(i.comp)}),
s||(s=[],this.wnafPrecomputes.set(n,s)),s.push(i)),i}assertPoint(t){if(!(t instanceof this.Point))throw new TypeError('"\
point" expected Point instance, got type='+typeof t)}validateMulInput(t,n){if(this.assertPoint(t),!nn(n,Wt,this.Point.Fn.
ORDER))throw new Error("invalid scalar")}runCT(t,n,r,o){let s=un(t);return s===1?this.fixedWindowCT(t,n,r):this.wnafCachedCT(
this.getWnafPrecomputes(s,t,r,o),n)}mulCT(t,n,r){return this.validateMulInput(t,n),this.runCT(t,n,this.bits,r)}mulCTBlinded(t,n,r){
if(this.validateMulInput(t,n),this.randomBytes===void 0)throw new Error("randomBytes is required for scalar blinding");let o=this.
Point.Fn.BITS+Dr,s=this.randomBytes(dn);if(!Dt(s)||s.length!==dn)throw new Error("randomBytes returned invalid byte arra\
y");s[0]=s[0]&63|128;let i=n+Se(s)*this.Point.Fn.ORDER;return this.runCT(t,i,o,r)}fixedWindowCT(t,n,r){let o=ks,s=1<<o,i=_r(
o),c=new Array(s);c[0]=this.ZERO;for(let l=1;l<s;l++)c[l]=c[l-1].add(t);let u=Math.ceil(r/o),d=this.ZERO;for(let l=u-1;l>=
0;l--){if(l!==u-1)for(let T=0;T<o;T++)d=d.double();let h=Number(n>>BigInt(l*o)&i),p=c[0];for(let T=1;T<s;T++)p=T===h?c[T]:
p;d=d.add(p)}return{p:d,f:d}}shouldBlind(t,n){return this.randomBytes===void 0?!1:n===Wt?!0:t!==this.BASE?!1:(this.baseCanBeBlinded===
void 0&&(this.baseCanBeBlinded=this.mulUnsafe(this.BASE,this.Point.Fn.ORDER).is0()),this.baseCanBeBlinded)}mulSecret(t,n,r,o){
return this.shouldBlind(t,r)?this.mulCTBlinded(t,n,o):this.mulCT(t,n,o)}mulUnsafe(t,n,r){if(this.assertPoint(t),!gt(n))throw new Error(
"invalid scalar");let o=un(t);if(o===1||n>=this.Point.Fn.ORDER)return Cs(this.Point,[t],[n],!0);let s=this.getWnafPrecomputes(
o,t,this.bits,r);return this.wnafCachedCT(s,n).p}setWindowSize(t,n){this.assertPoint(t),Ls(n,this.bits);let r=Math.ceil(
(this.bits+Dr)/n)+1;Ps(r*2**(n-1),this.Point.Fp.BYTES),Vr.set(t,n),this.wnafPrecomputes.delete(t)}hasWindowSize(t){return un(
t)!==1}};function Cs(e,t,n,r=!1){if(Gt(e),Gr(t,e),dt(r,"allowOversized"),$s(n,e.Fn,r?e.Fn.ORDER**Ns:void 0),t.length!==n.
length)throw new Error("arrays of points and scalars must have equal length");let o=t.map(i=>Fs(i,4)),s=n.map(i=>qs(i,4));
return Ds(e.ZERO,o,s)}function Hr(e,t,n){if(t){if(t.ORDER!==e)throw new Error("Field.ORDER must match order: Fp == p, Fn == n");return Pt(t),t}else
return je(e,{isLE:n})}function Yr(e,t,n={},r){if(e!=="weierstrass"&&e!=="edwards")throw new Error('expected curve type "\
weierstrass" or "edwards"');if(r===void 0&&(r=e==="edwards"),!t||typeof t!="object")throw new Error(`expected valid ${e}\
 CURVE object`);lt(n);let o=e==="weierstrass"?"b":"d",s={};for(let u of["p","n","h","Gx","Gy","a",o]){let d=Y(t,u);d!==void 0&&
(s[u]=d)}for(let u of["p","n","h"]){let d=s[u];if(!(gt(d)&&d!==fn))throw new Error(`CURVE.${u} must be positive bigint`)}
let i=Hr(s.p,Y(n,"Fp"),r),c=Hr(s.n,Y(n,"Fn"),r);for(let u of["Gx","Gy","a",o])if(!i.isValid(s[u]))throw new Error(`CURVE\
.${u} must be valid field element of CURVE.Fp`);return t=Object.freeze({...t,...s}),{CURVE:t,Fp:i,Fn:c}}function Zr(e,t){
return function(r){let o=e(r);return{secretKey:o,publicKey:t(o)}}}var Ie=BigInt(0),Vt=BigInt(1),ve=BigInt(2),Hs=BigInt(4),zr=BigInt(8);function Ws(e,t,n,r){let o=e.sqr(n),s=e.sqr(r),i=e.
add(e.mul(t.a,o),s),c=e.add(e.ONE,e.mul(t.d,e.mul(o,s)));return e.eql(i,c)}function Kr(e,t={}){lt(t,{},{FpFnLE:"boolean"},
"extraOpts");let n=t,r=Yr("edwards",e,n,Y(n,"FpFnLE")),{Fp:o,Fn:s}=r,i=r.CURVE,{h:c}=i;if(Ht(o,i.a)!==1)throw new Error(
"edwards: CURVE.a must be a square in Fp for complete addition formulas");if(Ht(o,i.d)!==-1)throw new Error("edwards: CU\
RVE.d must be a non-square in Fp for complete addition formulas");lt(n,{},{uvRatio:"function",randomBytes:"function"});let u=Y(
n,"randomBytes")??tn,d=Y(n,"uvRatio"),l=ve<<BigInt(o.BYTES*8)-Vt;if(!o.isLE)throw new RangeError("edwards: Fp must be li\
ttle-endian");if(o.ORDER>=l>>Vt)throw new RangeError("edwards: Fp needs a spare top bit for the sign of x, use wider Fp");
function h(A){if(!o.isOdd)throw new Error("Field does not have .isOdd()");return o.isOdd(A)}let p=d===void 0?(A,m)=>{try{
return{isValid:!0,value:o.sqrt(o.div(A,m))}}catch{return{isValid:!1,value:Ie}}}:d;if(!Ws(o,i,i.Gx,i.Gy))throw new Error(
"bad curve params: generator point");let T=o.eql(i.a,o.neg(o.ONE))?A=>o.neg(A):o.eql(i.a,o.ONE)?A=>A:A=>o.mul(i.a,A);function S(A,m,w=!1){
let g=w?Vt:Ie;return rn("coordinate "+A,m,g,o.ORDER),m}function I(A){if(!(A instanceof x))throw new Error("EdwardsPoint \
expected")}class x{static BASE=new x(i.Gx,i.Gy,o.ONE,o.mul(i.Gx,i.Gy));static ZERO=new x(o.ZERO,o.ONE,o.ONE,o.ZERO);static Fp=o;static Fn=s;X;Y;Z;T;constructor(m,w,g,L){
this.X=S("x",m),this.Y=S("y",w),this.Z=S("z",g,!0),this.T=S("t",L),Object.freeze(this)}static CURVE(){return i}static fromAffine(m){
if(m instanceof x)throw new Error("extended point not allowed");let{x:w,y:g}=m||{};return S("x",w),S("y",g),new x(w,g,o.
ONE,o.mul(w,g))}static fromBytes(m,w=!1){let g=o.BYTES,{a:L,d:N}=i;m=bt(it(m,g,"point")),dt(w,"zip215");let U=bt(m),v=m[g-
1];U[g-1]=v&-129;let R=Lt(U),k=w?l:o.ORDER;rn("point.y",R,Ie,k);let $=o.sqr(R),q=o.sub($,o.ONE),D=o.sub(o.mulN(N,$),L),{
isValid:y,value:E}=p(q,D);if(!y)throw new RangeError("bad point: invalid y coordinate");let O=h(E),B=(v&128)!==0;if(!w&&
o.is0(E)&&B)throw new RangeError("bad point: x=0 and x_0=1");return B!==O&&(E=o.neg(E)),x.fromAffine({x:E,y:w?o.create(R):
R})}static fromHex(m,w=!1){return x.fromBytes(Rr(m),w)}get x(){return this.toAffine().x}get y(){return this.toAffine().y}precompute(m=6,w=!0){
return dt(w,"isLazy"),M.setWindowSize(this,m),w||this.multiply(ve),this}assertValidity(){let m=this,{a:w,d:g}=i;if(m.is0())
throw new RangeError("bad point: ZERO");let{X:L,Y:N,Z:U,T:v}=m,R=o.sqr(L),k=o.sqr(N),$=o.sqr(U),q=o.sqr($),D=o.mul(R,w),
y=o.mul(o.add(D,k),$),E=o.add(q,o.mul(g,o.mul(R,k)));if(!o.eql(y,E))throw new RangeError("bad point: equation left != ri\
ght (1)");let O=o.mul(L,N),B=o.mul(U,v);if(!o.eql(O,B))throw new RangeError("bad point: equation left != right (2)")}equals(m){
I(m);let{X:w,Y:g,Z:L}=this,{X:N,Y:U,Z:v}=m,R=o.mul(w,v),k=o.mul(N,L),$=o.mul(g,v),q=o.mul(U,L);return o.eql(R,k)&&o.eql(
$,q)}is0(){return this.equals(x.ZERO)}negate(){return new x(o.neg(this.X),this.Y,this.Z,o.neg(this.T))}double(){let{X:m,
Y:w,Z:g}=this,L=o.sqr(m),N=o.sqr(w),U=o.mul(o.sqr(g),ve),v=T(L),R=o.addN(m,w),k=o.sub(o.subN(o.sqr(R),L),N),$=o.addN(v,N),
q=o.subN($,U),D=o.subN(v,N),y=o.mul(k,q),E=o.mul($,D),O=o.mul(k,D),B=o.mul(q,$);return new x(y,E,B,O)}add(m){I(m);let{d:w}=i,
{X:g,Y:L,Z:N,T:U}=this,{X:v,Y:R,Z:k,T:$}=m,q=o.mul(g,v),D=o.mul(L,R),y=o.mul(o.mulN(U,w),$),E=o.mul(N,k),O=o.sub(o.subN(
o.mulN(o.addN(g,L),o.addN(v,R)),q),D),B=o.subN(E,y),C=o.addN(E,y),G=o.sub(D,T(q)),f=o.mul(O,B),a=o.mul(C,G),b=o.mul(O,G),
z=o.mul(B,C);return new x(f,a,z,b)}subtract(m){return I(m),this.add(m.negate())}multiply(m){if(!s.isValidNot0(m))throw new RangeError(
"invalid scalar: expected 1 <= sc < curve.n");let{p:w,f:g}=M.mulSecret(this,m,c,F);return F([w,g])[0]}multiplyUnsafe(m){
if(!s.isValid(m))throw new RangeError("invalid scalar: expected 0 <= sc < curve.n");return m===Ie?x.ZERO:this.is0()||m===
Vt?this:M.mulUnsafe(this,m,F)}isSmallOrder(){return this.clearCofactor().is0()}isTorsionFree(){return M.mulUnsafe(this,i.
n).is0()}toAffine(m){let w=this,g=m;if(g!=null&&typeof g!="bigint")throw new TypeError('"invertedZ" expected bigint, got\
 type='+typeof g);let{X:L,Y:N,Z:U}=w,v=w.is0();g==null&&(g=v?o.create(zr):o.inv(U));let R=o.mul(L,g),k=o.mul(N,g),$=o.mul(
U,g);if(v)return{x:o.ZERO,y:o.ONE};if(!o.eql($,o.ONE))throw new Error("invZ was invalid");return{x:R,y:k}}clearCofactor(){
return c===Vt?this:c===ve?this.double():c===Hs?this.double().double():c===zr?this.double().double().double():this.multiplyUnsafe(
c)}toBytes(){let{x:m,y:w}=this.toAffine(),g=o.toBytes(w);return g[g.length-1]|=h(m)?128:0,g}toHex(){return jr(this.toBytes())}toString(){
return`<Point ${this.is0()?"ZERO":this.toHex()}>`}}let F=A=>Wr(x,A),M=new Re(x,u);return M.bits>=6&&x.BASE.precompute(6),
Object.freeze(x.prototype),Object.freeze(x),x}function Xr(e,t,n={}){if(Gt(e),typeof t!="function")throw new Error('"hash" function param is required');let r=t,o=n;lt(
o,{},{adjustScalarBytes:"function",randomBytes:"function",domain:"function",prehash:"function",zip215:"boolean",mapToCurve:"\
function",toMontgomery:"function",toMontgomerySecret:"function"});let s=Y(o,"prehash"),{BASE:i,Fp:c,Fn:u}=e;if(!u.isLE)throw new RangeError(
"eddsa: Fn must be little-endian");let d=r.outputLen,l=2*c.BYTES;if(d!==void 0&&(Ct(d,"hash.outputLen"),d!==l))throw new Error(
`hash.outputLen must be ${l}, got ${d}`);let h=Y(o,"randomBytes")??tn,p=Y(o,"toMontgomery"),T=Y(o,"toMontgomerySecret"),
S=Y(o,"adjustScalarBytes"),I=S===void 0?y=>y:S,x=Y(o,"domain"),F=x===void 0?(y,E,O)=>{if(dt(O,"phflag"),E.length||O)throw new Error(
"Contexts/pre-hash are not supported");return y}:x;function M(y){return u.create(Lt(y))}function A(y){let E=R.secretKey;
it(y,R.secretKey,"secretKey");let O=it(r(y),2*E,"hashedSecretKey"),B=I(O.slice(0,E)),C=O.slice(E,2*E),G=M(B);return{head:B,
prefix:C,scalar:G}}function m(y){let{head:E,prefix:O,scalar:B}=A(y),C=i.multiply(B),G=C.toBytes();return{head:E,prefix:O,
scalar:B,point:C,pointBytes:G}}function w(y){return m(y).pointBytes}function g(y=Uint8Array.of(),...E){let O=Je(...E);return M(
r(F(O,it(y,void 0,"context"),!!s)))}function L(y,E,O={}){lt(O,{},{},"options"),y=bt(it(y,void 0,"message"));let B=Y(O,"c\
ontext");B!==void 0&&(B=bt(it(B,void 0,"context"))),s&&(y=s(y));let{prefix:C,scalar:G,pointBytes:f}=m(E),a=g(B,C,y),b=i.
multiply(a).toBytes(),z=g(B,b,f,y),K=u.create(a+z*G);if(!u.isValid(K))throw new Error("sign failed: invalid s");let Ut=Je(
b,u.toBytes(K));return it(Ut,R.signature,"result")}let N={zip215:Y(o,"zip215")};function U(y,E,O,B=N){lt(B);let C=Y(B,"c\
ontext"),G=Y(B,"zip215"),f=G===void 0?!!N.zip215:G,a=R.signature;y=bt(it(y,a,"signature")),E=it(E,void 0,"message"),O=bt(
it(O,R.publicKey,"publicKey")),f!==void 0&&dt(f,"zip215"),F(Uint8Array.of(),C===void 0?Uint8Array.of():it(C,void 0,"cont\
ext"),!!s),s&&(E=s(E));let b=a/2,z=y.subarray(0,b),K=Lt(y.subarray(b,a)),Ut,En,Tn;try{Ut=e.fromBytes(O,f),En=e.fromBytes(
z,f),Tn=i.multiplyUnsafe(K)}catch{return!1}if(!f&&Ut.isSmallOrder())return!1;let wo=g(C,z,O,E);return En.add(Ut.multiplyUnsafe(
wo)).subtract(Tn).clearCofactor().is0()}let v=c.BYTES,R={secretKey:v,publicKey:v,signature:2*v,seed:v};function k(y){return y=
y===void 0?h(R.seed):y,it(y,R.seed,"seed")}function $(y){return Dt(y)&&y.length===R.secretKey}function q(y,E){E!==void 0&&
dt(E,"zip215");try{return!!e.fromBytes(y,E===void 0?N.zip215:E)}catch{return!1}}let D={getExtendedPublicKey:m,randomSecretKey:k,
isValidSecretKey:$,isValidPublicKey:q,toMontgomery(y){if(p===void 0)throw new Error("Montgomery conversion is not suppor\
ted for this curve");return p(e.fromBytes(y))},toMontgomerySecret(y){if(T===void 0)throw new Error("Montgomery conversio\
n is not supported for this curve");return T(y)}};return Object.freeze(R),Object.freeze(D),Object.freeze({keygen:Zr(k,w),
getPublicKey:w,sign:L,verify:U,utils:D,Point:e,lengths:R})}var ln=BigInt(1),Qr=BigInt(2);var Gs=BigInt(5),Vs=BigInt(8),hn=BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed"),Ys={p:hn,n:BigInt(
"0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"),h:Vs,a:BigInt("0x7ffffffffffffffffffffffffffffffff\
fffffffffffffffffffffffffffffec"),d:BigInt("0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3"),Gx:BigInt(
"0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a"),Gy:BigInt("0x6666666666666666666666666666666666666\
666666666666666666666666658")};function Zs(e){let t=BigInt(10),n=BigInt(20),r=BigInt(40),o=BigInt(80),s=hn,c=e*e%s*e%s,u=ut(
c,Qr,s)*c%s,d=ut(u,ln,s)*e%s,l=ut(d,Gs,s)*d%s,h=ut(l,t,s)*l%s,p=ut(h,n,s)*h%s,T=ut(p,r,s)*p%s,S=ut(T,o,s)*T%s,I=ut(S,o,s)*
T%s,x=ut(I,t,s)*l%s;return{pow_p_5_8:ut(x,Qr,s)*e%s,b2:c}}function eo(e){return e[0]&=248,e[31]&=127,e[31]|=64,e}var Jr=BigInt(
"19681161376707505956807079304988542015446066515923890162744021073123829784752");function zs(e,t){let n=hn,r=Q(t*t*t,n),
o=Q(r*r*t,n),s=Zs(e*o).pow_p_5_8,i=Q(e*r*s,n),c=Q(t*i*i,n),u=i,d=Q(i*Jr,n),l=c===e,h=c===Q(-e,n),p=c===Q(-e*Jr,n);return l&&
(i=u),(h||p)&&(i=d),Mr(i,n)&&(i=Q(-i,n)),{isValid:l||h,value:i}}var pn=Kr(Ys,{uvRatio:zs}),to=pn.Fp;function Ks(e){let{y:t}=e;
return to.toBytes(to.div(ln+t,ln-t))}function Xs(e){let t=pn.Fp.BYTES;return rt(e,t),eo(Ze(e.subarray(0,t))).slice(0,t)}function Qs(e){return Xr(pn,Ze,Object.assign({adjustScalarBytes:eo,toMontgomery:Ks,toMontgomerySecret:Xs,zip215:!0},e))}
var mn=Qs({});var no="suiprivkey",ro="qpzry9x8gf2tvdw0s3jn54khce6mua7l",Js=[996825010,642813549,513874426,1027748829,705979059],ti=6;function oo(e){
let t=e.trim(),n=/^[A-Za-z0-9+/]{44}$/.test(t)?Uint8Array.fromBase64(t):ei(t.toLowerCase());if(n[0]!==Et)throw new TypeError(
"Invalid key: the ledger accepts only Ed25519 keys.");return n.subarray(1)}function ei(e){let t=new RegExp(`^${no}1([${ro}\
]{59})$`).exec(e)?.[1];if(t===void 0)throw new TypeError("Invalid key: expected suiprivkey1\u2026, or the base64 form of a ze\
ro byte and 32 bytes.");let n=Array.from(t,s=>ro.indexOf(s)),r=Array.from(no,s=>s.charCodeAt(0));if(ni([...r.map(s=>s>>5),
0,...r.map(s=>s&31),...n])!==1)throw new TypeError("Invalid key: its checksum is wrong, so it may have a typo.");let o=n.
slice(0,-ti).reduce((s,i)=>s+i.toString(2).padStart(5,"0"),"");return Uint8Array.from(o.match(/.{8}/g)??[],s=>Number.parseInt(
s,2))}function ni(e){return e.reduce((t,n)=>Js.reduce((r,o,s)=>t>>25+s&1?r^o:r,(t&33554431)<<5^n),1)}var yn=32,Yt=class e{address;#t;#n;constructor(t){this.#t=Uint8Array.from(t),this.#n=mn.getPublicKey(this.#t),this.address=
or(this)}static generate(){return new e(_n(yn))}static fromSeed(t){if(t.length!==yn)throw new RangeError(`A seed has ${yn}\
 bytes, not ${t.length}.`);return new e(t)}static parse(t){return new e(oo(t))}export(){return Bt([Uint8Array.of(Et),this.#t]).
toBase64()}getKeyScheme(){return"ED25519"}getPublicKey(){return{toRawBytes:()=>this.#n.slice()}}sign(t){return Promise.resolve(
mn.sign(t,this.#t))}};var ri=1024,io="This is not a wallet's key file. Choose a file that this page or the command walrus generate-wallet has \
saved.",so="This is a server's key, with which its S3 or its gateway keeps other people's files. It does not belong in a\
 page.";function ao(){let e=Yt.generate(),t=URL.createObjectURL(new Blob([`${e.export()}
`],{type:"application/octet-stream"}));return _("a",{href:t,download:"wallet.key"}).click(),URL.revokeObjectURL(t),e.address}
async function co(e,t,n){if(/^(buckets|gateway\.account)\.key$/.test(e.name))throw new ot(so);if(/\.(protocol|network)\.key$/.
test(e.name))throw new ot("This is a storage node's key, which does not belong in a page.");if(e.size>ri)throw new ot(io);
let r=oi(await e.text());if(n.includes(r.address))throw new ot(so);let o=(await It(t)).find(s=>s.account===r.address);if(o)
throw new ot(`This key controls the storage node ${pt(o.name)}. Use it only with the command, not in a page.`);return r}
function oi(e){try{return Yt.parse(e)}catch(t){throw t instanceof TypeError?new ot(io,{cause:t}):t}}var _e=1000000n;function uo(e,t){let n=new Uint8Array(32);crypto.getRandomValues(n.subarray(0,16));let r=e.maxFee??t??0n;
return t===void 0||r<_e?{...e,salt:n}:{...e,maxFee:r-new DataView(n.buffer).getBigUint64(0)%(r/100n)}}var Cc=4<<20;var si="123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";function wn(e){let t="";for(let n=BigInt(`0x${e.toHex()}`);n>0n;n/=58n)t=si.charAt(Number(n%58n))+t;return"1".repeat([...e,
1].findIndex(n=>n!==0))+t}var gn="walrus-wallet-unanswered:",ii=500,ai=3e4,ci=j({bytes:V,done:V,isVote:st,height:P(W)});function fo(e,t,n,{header:r,
height:o},s){let i=gn+t.digest.toHex(),c=JSON.stringify({bytes:t.bytes.toBase64(),done:n.done,isVote:n.isVote??!1,height:o});
return xr(wn(t.digest),r,n),localStorage.setItem(i,c),lo(e,i,c,s)}async function bn(e,t){let n=Object.entries(localStorage).
filter(([o])=>o.startsWith(gn)),r=[];for(let[o,s]of n)r.push((await lo(e,o,s,t)).text);return r.length>0?r.join(" "):void 0}
async function lo(e,t,n,r){let o=yt(n,ci),s=wn(Uint8Array.fromHex(t.slice(gn.length)));for(let i=ii;;i=Math.min(2*i,ai)){
let c=await di(e,s,o);if(c)return localStorage.removeItem(t),Er(s,c),c;r(),await new Promise(u=>setTimeout(u,i))}}async function di(e,t,n){
try{return ho(await me(e,"transactions",Uint8Array.fromBase64(n.bytes)),n)}catch(r){let o=Qe(r);return o===void 0?void 0:
ui(e,t,n,o)}}async function ui(e,t,n,r){let o={isDone:!1,text:Nt(r,n.isVote)};if(r!=="EExpiredTransaction"&&r!=="EWrongN\
once")return o;try{let s=await lr(e,t,(n.height??0)+1);return s==="unknown"?{isDone:void 0,text:hr}:s==="absent"?o:ho(s,
n)}catch{return}}function ho({reason:e,cost:t,height:n},{done:r,isVote:o}){if(e===void 0)return{isDone:!0,text:r,height:n};
let s=t.other>0n?`Only the fee of ${nt(t.other)} was spent.`:"Nothing was spent.";return{isDone:!1,text:`${Nt(e,o)} ${s}`,
height:n}}var Ne=class{#t=new CSSStyleSheet;#n;#e;#r=!0;constructor(){document.adoptedStyleSheets.push(this.#t),document.getElementById(
"components-reconnect-modal")?.addEventListener("components-reconnect-state-changed",t=>{this.#r=t instanceof CustomEvent&&
t.detail.state==="hide",this.#s()})}show(t,n){this.#n=t,this.#e=n,this.#t.replaceSync(`[data-account]:not([data-account=\
"${n}"]) { display: none !important; }`),this.#s()}#s(){!this.#r||!document.querySelector(".wallet-notice")||this.#n?.invokeMethodAsync(
"ShowAccount",this.#e??null)}};async function mo(e,t,n){let{networkId:r,epoch:o,fees:s,head:i}=await dr(e,void 0),c=await ur(e,t,0,void 0);if(!c?.balance)
throw new ot(`${Xe} It needs some even for a transaction without a fee.`);let u={networkId:r,sender:t,nonce:c.nonce,expiryEpoch:o+
1},{staked:d}=n.transaction,l=await po(e,n,u);Dn(c.balance,d,s);let h=2n*(l.cost.other-d),p=h>_e?h:_e,T=uo({...u,maxFee:h>
0n?p:void 0},s?.defaultMaxFee),{maxFee:S}=T,I=S===void 0?l:await po(e,n,T),x=I.cost.storage+I.cost.write,F=[...x>0n?[["S\
torage, at today's price",nt(x)]]:[],["Fee",S===void 0?"none":`${nt(I.cost.other-d)}, and at most ${nt(S)}`]];return{header:T,
height:i.height??0,effect:n.describe(I),costs:F}}async function po(e,t,n){let r=await e.retries(void 0).run(()=>me(e,"si\
mulate",t.transaction.toBytes(n)));if(r.reason!==void 0)throw new ot(Nt(r.reason,t.isVote??!1));return r}var xn="The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.",
fi="An earlier transaction has not been answered yet. Wait for its outcome at the top of the page.",Le=class{#t;#n=new Ne;#e;#r;#s;#o=!1;constructor(t){
this.#t=t,Tr(()=>this.#f())}async attach(t,n){if(this.#e={panel:t,page:n},this.#d(),this.#o)return;let r=await this.#c(()=>bn(
this.#t,()=>this.#i(xn))).catch(ge);r!==void 0&&this.#i(r)}async act(t,n,r){let o=this.#r;if(!o||document.querySelector(
"dialog.wallet"))return;let s=new be,i=this.#o?ke(fi):await this.#a(t,r,o.account,o.fileName,s).catch(c=>ke(ge(c)));i&&(s.
showOutcome(i),i.isDone&&n.reset())}async#a(t,n,r,o,s){let i=this.#t,c=()=>{s.showProgress(xn),this.#i(xn)},u=await this.#c(
()=>this.#u(c));if(u)return u;let d=await mr(t,{gateway:i,owner:r.address,fields:n}),l=await mo(i,r.address,d),h=br(l.header,
d),p=["walrus",...d.command,"--wallet",o,"--url",i.url.href.replace(/\/$/,"")];if(await s.ask(d.title,l,p.map(pr).join("\
 ")))return this.#c(async()=>{let T=await this.#u(c);if(T)return T;if(h())return ke("This was sent already, from another\
 tab. It was not sent again.");s.showProgress("Sending the transaction.");let S=await fo(i,await d.transaction.sign(l.header,
r),d,l,c);return this.#i(S.text),S})}async#u(t){let n=await bn(this.#t,t);if(n!==void 0)return this.#i(n),ke(`Nothing ne\
w was sent, because an earlier transaction has been answered only now. ${n}`)}async#c(t){this.#o=!0;try{return await t()}finally{
this.#o=!1}}#l(){this.#s=ao(),this.#i("Your browser downloads the new key as wallet.key. Open that file to see its addre\
ss. Keep a copy: whoever has the file has the WAL, and nobody can replace it.")}async#h(t){try{this.#r={account:await co(
t,this.#t,this.#e?.panel.serverAccounts??[]),fileName:t.name}}catch(r){this.#i(ge(r));return}let n=this.#s!==void 0&&this.#s!==
this.#r.account.address;this.#s=void 0,this.#i(n?"The wallet is open. This is another key than the one that you have jus\
t created.":"The wallet is open."),this.#d()}#p(){this.#r=void 0,this.#i("The wallet is closed."),this.#d()}#d(){if(!this.#e)
return;let{panel:t,page:n}=this.#e,r=this.#r?.account.address;r===void 0?t.showClosed(o=>{this.#h(o)},()=>this.#l()):t.showOpen(
r,()=>this.#p()),this.#n.show(n,r),this.#f()}#f(){Sr(this.#r&&this.#e?Ee(this.#e.panel.networkId,this.#r.account.address):
[])}#i(t){this.#e?.panel.say(t)}};function ke(e){return{isDone:!1,text:e}}var li=3e4,yo;function gd(e,t,n,r){let o=new te(e),s=hi(r);if(s!==void 0){o.showObstacle(s);return}yo??=pi(n),yo.attach(
o,t)}function hi(e){if(!isSecureContext)return"This page has no wallet, because it was not loaded over HTTPS or from thi\
s computer. Anybody on the way could change it and take your key. Use HTTPS, or the walrus command.";if(!("fromHex"in Uint8Array))
return"This page has no wallet, because this browser is too old. Use Chrome 140, Firefox 133, Safari 18.2 or a later one\
.";if(e.some(t=>URL.canParse(t)&&new URL(t).origin===location.origin))return"This page has no wallet, because stored web\
 pages are served from the same host and port, and could take your key. Use the walrus command, or ask the operator to g\
ive the dashboard an address of its own."}function pi(e){let t=new Le(new Jt(e,{maxAttempts:2,timeout:li}));return Un(),
document.addEventListener("submit",n=>{let r=n.target;if(!(r instanceof HTMLFormElement)||r.dataset.wallet===void 0)return;
n.preventDefault();let o=new Map([...new FormData(r,n.submitter)].map(([s,i])=>[s,String(i)]));t.act(r.dataset.wallet,r,
o)}),t}export{gd as attach};
/*! Bundled license information:

@noble/curves/utils.js:
@noble/curves/abstract/modular.js:
@noble/curves/abstract/curve.js:
@noble/curves/abstract/edwards.js:
@noble/curves/ed25519.js:
  (*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) *)
*/
