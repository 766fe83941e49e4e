// Generated from clients/typescript/wallet. Run `node scripts/wallet.js` in clients/typescript to update it.
var Ai=Object.defineProperty;var H=(e,t,n)=>()=>{if(n)throw n[0];try{return e&&(t=e(e=0)),t}catch(o){throw n=[o],o}};var Ti=(e,t)=>{for(var n in t)Ai(e,n,{get:t[n],enumerable:!0})};function Nt(e,t){return e instanceof E&&e.code===t}function P(e,t){if(!e)throw new mt(t)}function Et(e,t,n){try{return n()}catch(o){
throw o instanceof mt?new E(e,`${t} is invalid: ${o.message}.`,{cause:o}):o}}function gt(e,t,n){if(!Number.isSafeInteger(
t)||t<n)throw new RangeError(`${e} must be a whole number from ${n} up, not ${t}.`)}var E,mt,Dt,Z=H(()=>{"use strict";E=
class extends Error{name="WalrusError";code;status;reason;retryAfter;mayHavePaid=!1;idempotencyKey;constructor(t,n,o={}){
super(n,o),this.code=t,this.status=o.status,this.reason=o.reason,this.retryAfter=o.retryAfter}get isTransient(){return this.
code==="Unavailable"||this.code==="StaleState"}};mt=class extends Error{},Dt=class extends mt{}});function Ht(e){return Bi.test(e)}function nr(e){return Oi.test(e)}function or(e){if(!Ht(e))throw new TypeError(`Invalid \
id ${JSON.stringify(e)}: a blob or collection id has 43 characters of base64url.`);return e}function qt(e){if(!/^0x[0-9a-fA-F]{1,64}$/.
test(e))throw new TypeError(`Invalid id ${JSON.stringify(e)}: an object or site id is 0x and up to 64 hexadecimal digits\
.`);return`0x${e.slice(2).toLowerCase().padStart(64,"0")}`}function fe(e){return e.toBase64({alphabet:"base64url",omitPadding:!0})}
function rr(e){return Uint8Array.fromBase64(e,{alphabet:"base64url"})}function je(e){return`0x${e.toHex()}`}function sr(e){
return Uint8Array.fromHex(e.slice(2))}function he(e,t){let n=0;for(;n<e.length&&e[n]===t[n];)n++;return tr.indexOf(e.charAt(
n))-tr.indexOf(t.charAt(n))}var Bi,Oi,er,tr,ht=H(()=>{"use strict";Bi=/^[\w-]{42}[AEIMQUYcgkosw048]$/,Oi=/^0x[0-9a-f]{64}$/,
er="A".repeat(43);tr="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"});function Bt(e,t){let n;try{n=JSON.parse(e)}catch(o){throw new mt("it is not JSON",{cause:o})}return t(n,"it")}function pe(e,t){
return(n,o)=>(P(typeof n=="string"&&e(n),`${o} is not ${t}`),n)}function M(e){return(t,n)=>t==null?void 0:e(t,n)}function nt(e){
return(t,n)=>(P(Array.isArray(t),`${n} is not a list`),t.map(o=>e(o,`an item of ${n}`)))}function I(e){return(t,n)=>{let o=ve(
t,n);return Object.fromEntries(Object.entries(e).map(([r,s])=>[r,s(o.get(r),r)]))}}var z,me,lt,Ri,Ii,et,Fn,V,it,ve,Ot=H(
()=>{"use strict";Z();ht();z=pe(()=>!0,"a string"),me=pe(Ht,"a blob id"),lt=pe(nr,"an object id"),Ri=pe(e=>/^\d{1,20}$/.
test(e),"a decimal string"),Ii=pe(e=>!Number.isNaN(Date.parse(e)),"a time"),et=(e,t)=>BigInt(Ri(e,t)),Fn=(e,t)=>Date.parse(
Ii(e,t)),V=(e,t)=>(P(typeof e=="number"&&Number.isSafeInteger(e)&&e>=0,`${t} is not a whole number`),e),it=(e,t)=>(P(typeof e==
"boolean",`${t} is neither true nor false`),e);ve=(e,t)=>(P(typeof e=="object"&&e!==null&&!Array.isArray(e),`${t} is not\
 an object`),new Map(Object.entries(e)))});function ft(e,t){let n=e[t];if(n===void 0)throw new RangeError(`There is no item ${t} among ${e.length}.`);return n}function Ct(e,t){
let n=0;for(let o of e)n+=t(o);return n}function ir(e){return e.reduce((t,n)=>Math.min(t,n),Number.POSITIVE_INFINITY)}function Pe(e,t){
return Array.from({length:Math.ceil(e.length/t)},(n,o)=>e.slice(o*t,(o+1)*t))}function Wt(e,t){return e.every((n,o)=>o===
0||t(ft(e,o-1),n)<0)}var St=H(()=>{"use strict"});function Gt(e){return ji.encode(e)}function Rt(e){let t=new Uint8Array(Ct(e,o=>o.length)),n=0;for(let o of e)t.set(o,n),
n+=o.length;return t}function ar(e){return crypto.getRandomValues(new Uint8Array(e))}var ji,It=H(()=>{"use strict";St();
ji=new TextEncoder});async function Vt(e,t=Number.POSITIVE_INFINITY){let n=[],o=0;for await(let r of e){if(o+=r.length,o>t)throw new E("Verif\
icationFailed",`The gateway's response has more than ${t} bytes.`);n.push(r)}return Rt(n)}var Sd,_e=H(()=>{"use strict";
It();Z();Sd={start:0,end:Number.POSITIVE_INFINITY}});async function Ce(e,t){t?.throwIfAborted(),await new Promise(n=>{let o=()=>{clearTimeout(r),t?.removeEventListener("abor\
t",o),n()},r=setTimeout(o,e);t?.addEventListener("abort",o)}),t?.throwIfAborted()}var dr,Li,Mi,$e,Dn=H(()=>{"use strict";
Z();dr=3e4,Li=100,Mi=36e5,$e=class{#t;#n;#e;#o=0;#s=0;#r;constructor(t,n,o){this.#t=t,this.#n=n,this.#e=o}reached(t){t<=
this.#s||(this.#s=t,this.#o=0,this.#r=void 0)}async pauseAfter(t){if(t instanceof E&&this.#a(t)){let o=Math.max(t.retryAfter??
this.#n,Li);return Ce(Math.min(o,dr),this.#e)}if(!(t instanceof E&&t.isTransient)||++this.#o>=this.#t)throw t;let n=Math.
max(this.#n*2**(this.#o-1),t.retryAfter??0);await Ce(Math.min(n,dr),this.#e)}#a(t){return t.reason!=="READS_PAUSED"||this.#t===
1?!1:(this.#r??=Date.now(),Date.now()-this.#r<Mi)}async run(t){for(;;)try{return await t()}catch(n){await this.pauseAfter(
n)}}}});function lr(e){let[,t,n="",o]=Hi.exec(e.trim())??[];if(t===void 0)return;let r=BigInt(t.replaceAll(",","")+(o?"":n.padEnd(
9,"0")));return r<2n**64n?r:void 0}function at(e){if(e>0n&&e<Di)return`${e.toLocaleString("en-US")} FROST`;let t=(e%Zt).
toString().padStart(9,"0").replace(/0+$/,"");return`${(e/Zt).toLocaleString("en-US")}${t&&`.${t}`} WAL`}function fr(e){return at(
e).replace(/,| WAL| /g,"")}var Zt,Di,Hi,Xt=H(()=>{"use strict";Zt=1000000000n,Di=10000000n,Hi=/^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:(?:\.(\d{1,9}))? *(?:WAL)?| *(FROST))$/i});async function Me(e,t,n,o){let r=[],s;do{let i=await e.get(`v1/ledger/accounts/${t}/stakes`,{limit:1e3,after:s,minHeight:n},
Wi,o);if(i.after!==void 0&&s!==void 0&&i.after<=s)throw new E("VerificationFailed","The gateway's list does not end.");r.
push(...i.stakes),s=i.after}while(s!==void 0);return r}async function hr(e,t,n){return(await e.get("v1/ledger/proposals",
{minHeight:t},Gi,n)).proposals}async function Kt(e,t){return(await e.get("v1/ledger/nodes",{},Vi,t)).nodes}async function pr(e,t,n){
return(await e.get("v1/ledger/yields",{},Yi,n)).nodes.find(({id:r})=>r===t)?.warnings.map(({message:r})=>r)??[]}function Ue(e,t,n){
let o=Zt/1000n+3n*(n?.storeFee??0n);if(t===0n||t+o<=e)return;let r=at(e>o?e-o:0n),s=`The account must keep ${at(o)} to b\
e able to withdraw its stakes. You can stake at most ${r}.`;throw new E("Refused",s,{reason:"EInsufficientBalance"})}var qi,
Wi,Gi,Vi,Yi,Qt=H(()=>{"use strict";Ot();Z();Xt();qi=I({id:lt,node:lt,nodeName:z,principal:et,worth:et,earnings:nt(I({epoch:V,
earned:et})),canWithdraw:it,withdrawEpoch:M(V),withdrawableEpoch:V,canVote:it,votes:nt(I({proposal:lt})),warnings:nt(I({
message:z}))}),Wi=I({stakes:nt(qi),after:M(lt)});Gi=I({proposals:nt(I({id:lt,title:z,details:z,isPassing:it}))});Vi=I({nodes:nt(
I({id:lt,name:z,account:lt}))});Yi=I({nodes:nt(I({id:lt,warnings:nt(I({message:z}))}))})});var Jt,mr=H(()=>{"use strict";It();ht();Jt=class{#t=new Uint8Array(256);#n=new DataView(this.#t.buffer);#e=0;fixed(t){return this.#s(
t.length),this.#t.set(t,this.#e),this.#e+=t.length,this}u8(t){return this.#o(t,1)}u16(t){return this.#o(t,2)}u32(t){return this.#o(
t,4)}u64(t){return this.#o(t,8)}uleb(t){return t<128?this.u8(t):this.u8(t&127|128).uleb(t>>>7)}bool(t){return this.u8(t?
1:0)}bytes(t){return this.uleb(t.length).fixed(t)}string(t){return this.bytes(Gt(t))}hash(t){return this.fixed(Uint8Array.
fromHex(t))}blobId(t){return this.fixed(rr(t))}objectId(t){return this.fixed(sr(t))}vector(t,n){this.uleb(t.length);for(let o of t)
n(o);return this}toBytes(){return this.#t.slice(0,this.#e)}#o(t,n){let o=BigInt(t);if(o>>BigInt(8*n)!==0n)throw new RangeError(
`${t} does not fit an unsigned integer of ${8*n} bits.`);return this.#s(8),this.#n.setBigUint64(this.#e,o,!0),this.#e+=n,
this}#s(t){if(this.#e+t<=this.#t.length)return;let n=new Uint8Array(2*(this.#e+t));n.set(this.#t),this.#t=n,this.#n=new DataView(
n.buffer)}}});function Fe(e){return e instanceof Uint8Array||ArrayBuffer.isView(e)&&e.constructor.name==="Uint8Array"&&"BYTES_PER_ELEM\
ENT"in e&&e.BYTES_PER_ELEMENT===1}function pt(e,t=""){if(typeof e!="number")throw new TypeError(ye(t)+"expected number, \
got "+typeof e);if(!Number.isSafeInteger(e)||e<0)throw new RangeError(ye(t)+"expected integer >= 0, got "+e);return e}function wr(e,t=""){
if(typeof e!="boolean")throw new TypeError(ye(t)+"expected boolean, got type="+typeof e);return e}function ct(e,t,n=""){
if(Fe(e)&&(t===void 0||e.length===t))return e;t!==void 0&&pt(t,"length");let o=Fe(e),r=t!==void 0?` of length ${t}`:"",s=o?
`length=${e.length}`:`type=${typeof e}`,i=ye(n)+"expected Uint8Array"+r+", got "+s;throw o?new RangeError(i):new TypeError(
i)}function qn(e){return Uint8Array.from(ct(e))}function te(e,t=!0){if(t!==!0&&t!==!1)throw new TypeError('"checkFinishe\
d" expected boolean, got type='+typeof t);if(e.destroyed)throw new Error("hash was destroyed");if(t&&e.finished)throw new Error(
"digest() was already called")}function De(e,t){ct(e,void 0,"output");let n=t.outputLen;if(!(e.length>=n))throw new RangeError(
'"output" expected length >= '+n)}function He(e){return new Uint32Array(e.buffer,e.byteOffset,Math.floor(e.byteLength/4))}
function Lt(...e){for(let t=0;t<e.length;t++)e[t].fill(0)}function Wn(e){return new DataView(e.buffer,e.byteOffset,e.byteLength)}
function gr(e){return e<<24&4278190080|e<<8&16711680|e>>>8&65280|e>>>24&255}function Zi(e){for(let t=0;t<e.length;t++)e[t]=
gr(e[t]);return e}function Ge(e){if(ct(e),Er)return e.toHex();let t=[],n="";for(let o of e)t.push(Xi[o]),t.length===4096&&
(n+=t.join(""),t.length=0);return n+t.join("")}function br(e){return e>=48&&e<=57?e-48:e>=65&&e<=70?e-55:e>=97&&e<=102?e-
87:void 0}function Ve(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);if(Er)try{return Uint8Array.
fromHex(e)}catch(r){throw r instanceof SyntaxError?new RangeError(r.message):r}let t=e.length,n=t/2;if(t%2)throw new RangeError(
"hex string expected, got unpadded hex of length "+t);let o=new Uint8Array(n);for(let r=0,s=0;r<n;r++,s+=2){let i=br(e.charCodeAt(
s)),a=br(e.charCodeAt(s+1));if(i===void 0||a===void 0){let c=e[s]+e[s+1];throw new RangeError('hex string expected, got \
non-hex character "'+c+'" at index '+s)}o[r]=i*16+a}return o}function Gn(...e){let t=0;for(let o=0;o<e.length;o++){let r=e[o];
ct(r),t+=r.length}let n=new Uint8Array(t);for(let o=0,r=0;o<e.length;o++){let s=e[o];n.set(s,r),r+=s.length}return n}function Sr(e,t,n="\
opts",o=[]){yr(e,"defaults"),t!==void 0&&yr(t,n);let r=Object.assign(Object.create(null),e,t);if(t===void 0)return r;let s=Object.
getPrototypeOf(t);if((s===Object.prototype||s===null)&&Object.getOwnPropertyNames(t).length===Object.keys(t).length)return r;
for(let i of o.concat(Object.keys(e)))if(Hn(t,i))Object.prototype.propertyIsEnumerable.call(t,i)||(r[i]=t[i]);else if(i in
t){for(let a=s;a!==null;a=Object.getPrototypeOf(a))if(Hn(a,i)){if(a===Object.prototype)break;throw new TypeError(`"${i}"\
 option must be an own property`)}}return r}function Ye(e,t,n,o=!1){let r=Uint8Array.prototype,s=Object.getPrototypeOf,i=ArrayBuffer.
isView,a=Object.prototype.hasOwnProperty,c=Object.getOwnPropertyDescriptor(s(r),Symbol.toStringTag).get;return Object.freeze(
Object.assign((l,h)=>o&&h!==void 0||!i(l)||s(l)!==r||c.call(l)!=="Uint8Array"||a.call(l,"length")||a.call(l,"buffer")||a.
call(l,"byteOffset")||a.call(l,"byteLength")||l.length>t?e(l,h):n(l,l.length),e))}function Ki(e,t,n){let o=t(void 0);return e.
outputLen=o.outputLen,e.blockLen=o.blockLen,e.canXOF=o.canXOF,e.create=r=>t(r),n&&Object.assign(e,n),Object.freeze(e)}function be(e,t){
return Ki((o,r)=>{let s=e(r);try{return s.update(o).digest()}catch(i){throw s.destroy(),i}},e,t)}function Ar(e=32){pt(e,
"bytesLength");let t=typeof globalThis=="object"?globalThis.crypto:null;if(typeof t?.getRandomValues!="function")throw new Error(
"crypto.getRandomValues must be defined");if(e>65536)throw new RangeError(`"bytesLength" expected <= 65536, got ${e}`);return t.
getRandomValues(new Uint8Array(e))}var ye,Hn,zi,yr,qe,We,xr,Er,Xi,Vn,ee=H(()=>{ye=e=>e?`"${e}" `:"",Hn=(e,t)=>Object.prototype.
hasOwnProperty.call(e,t);zi=(e,t)=>{if(e===null||typeof e!="object"||Array.isArray(e)||Object.prototype.toString.call(e)!==
"[object Object]")throw new TypeError(ye(t==="object"?"":t)+"expected object, got type="+typeof e)},yr=(e,t)=>{if(zi(e,t),
ArrayBuffer.isView(e))throw new TypeError(`"${t}" expected object, got ArrayBuffer view`);if(Hn(e,"__proto__"))throw new TypeError(
`"${t}.__proto__" is not allowed`)};qe=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;We=qe?e=>e:e=>gr(e)>>>
0;xr=qe?e=>e:Zi,Er=typeof Uint8Array.from([]).toHex=="function"&&typeof Uint8Array.fromHex=="function",Xi=Array.from({length:256},
(e,t)=>t.toString(16).padStart(2,"0"));Vn=e=>({oid:Uint8Array.from([6,9,96,134,72,1,101,3,4,2,e])})});var Tr,Br=H(()=>{Tr=(()=>{let e="0123456789abcdefea489fd61c02b753b8c052fdae3671947931dcbe265a40f8905724afe1bc683d2c6a0b8\
34d75fe19c51fed4a0763928bdb7ec13950f4862a6fe9b308c2d714a5a2847615fb9e3cd0",t=new Uint8Array(256);for(let n=0;n<256;n++)t[n]=
parseInt(e[n%160],16);return t})()});function Or(e,t,n,o){let r=Qi(n),s=Ji(n);e.setUint32(t,o?s:r,o),e.setUint32(t+4,o?r:s,o)}var Qi,Ji,Rr=H(()=>{Qi=e=>e/2**
32|0,Ji=e=>e>>>0});function Yn(e,t,n){let o=0;for(let r=2,s=0;s<e.length;r++){let i=2;for(;r%i;)i++;if(i===r){let a=t(r)%1*4294967296|0;e[s++]=
a,o=(o<<5)-o+a|0}}if(o!==n)throw new Error("invalid SHA2 constants");return e}var we,zn,Zn,Ir=H(()=>{Rr();ee();we=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(t,n,o,r){
pt(t,"blockLen"),pt(n,"outputLen"),pt(o,"padOffset"),wr(r,"isLE"),this.blockLen=t,this.outputLen=n,this.padOffset=o,this.
isLE=r,this.buffer=new Uint8Array(t),this.view=Wn(this.buffer)}update(t){te(this),ct(t);let{view:n,buffer:o,blockLen:r}=this,
s=t.length,i=!1;for(let a=0;a<s;){let c=Math.min(r-this.pos,s-a);if(c===r){if(s-a<2*r&&t.byteLength-a>=r){o.set(s===r?t:
t.subarray(a,a+r)),this.process(n,0),o.fill(0),a+=r,i=!0;continue}let d=Wn(t);for(;r<=s-a;a+=r)this.process(d,a);i=!0;continue}
o.set(a===0&&c===s?t:t.subarray(a,a+c),this.pos),this.pos+=c,a+=c,this.pos===r&&(this.process(n,0),this.pos=0,i=!0)}return this.
length+=t.length,i&&this.roundClean(),this}digestInto(t){te(this),De(t,this),this.finished=!0;let{buffer:n,view:o,blockLen:r,
isLE:s}=this,{pos:i}=this;n[i++]=128,n.fill(0,i),this.padOffset>r-i&&(this.process(o,0),n.fill(0)),Or(o,r-8,this.length*
8,s),this.process(o,0),this.roundClean();let a=this.outputLen,c=a/4,d=this.get();if(a%4||c>d.length)throw new Error("inv\
alid outputLen");for(let l=0,h=0;l<c;l++,h+=4){let p=d[l];s?(t[h]=p,t[h+1]=p>>>8,t[h+2]=p>>>16,t[h+3]=p>>>24):(t[h]=p>>>
24,t[h+1]=p>>>16,t[h+2]=p>>>8,t[h+3]=p)}}digest(){let{buffer:t,outputLen:n}=this;this.digestInto(t);let o=t.slice(0,n);return this.
destroy(),o}_cloneIntoMeta(t){let{buffer:n,length:o,finished:r,destroyed:s,pos:i}=this;return t.destroyed=s,t.finished=r,
t.length=o,t.pos=i,i&&t.buffer.set(n),t}clone(){return this._cloneInto()}};zn=Yn(new Uint32Array(8),Math.sqrt,-1516613119),
Zn=Uint32Array.from([1779033703,4089235720,3144134277,2227873595,1013904242,4271175723,2773480762,1595750129,1359893119,
2917565137,2600822924,725511199,528734635,4215389547,1541459225,327033209])});function na(e,t={},n,o,r){if(pt(n),e<=0||e>n)throw new Error('"dkLen" must be 1..'+n+", got "+e);let{key:s,salt:i,personalization:a}=t;
if(s!==void 0&&(ct(s,void 0,"key"),s.length<1||s.length>n))throw new Error('"key" expected to be undefined or of length=\
1..'+n);i!==void 0&&ct(i,o,"salt"),a!==void 0&&ct(a,r,"personalization")}var ta,rt,ea,ze,Xn,Kn,jr,vr=H(()=>{Br();ee();ta=
["dkLen","key","salt","personalization"],rt=Int32Array.from([4089235720,1779033703,2227873595,3144134277,4271175723,1013904242,
1595750129,2773480762,2917565137,1359893119,725511199,2600822924,4215389547,528734635,327033209,1541459225]),ea=(()=>{let e=new Uint8Array(
192);for(let t=0;t<192;t++)e[t]=Tr[t]<<1;return e})(),ze=xr;Xn=class{S;buffer;buffer32;words;finished=!1;destroyed=!1;length=0;pos=0;blockLen;outputLen;canXOF=!1;constructor(t,n,o){
pt(t),pt(n),this.blockLen=t,this.outputLen=n,this.buffer=new Uint8Array(t),this.words=o||Uint32Array,this.buffer32=new this.
words(this.buffer.buffer,0,t>>>2)}update(t){te(this),ct(t);let{blockLen:n,buffer:o,buffer32:r}=this,s=t.length,i=t.byteOffset,
a=t.buffer;for(let c=0;c<s;){this.pos===n&&(ze(r),this.compress(r,0,!1),ze(r),this.pos=0);let d=Math.min(n-this.pos,s-c),
l=i+c;if(qe&&d===n&&!(l%4)&&c+d<s){let h=new this.words(a,l,Math.floor((s-c)/4));for(let p=0;c+n<s;p+=r.length,c+=n)this.
length+=n,this.compress(h,p,!1);continue}o.set(c===0&&d===s?t:t.subarray(c,c+d),this.pos),this.pos+=d,this.length+=d,c+=
d}return this}digestInto(t){if(te(this),De(t,this),t.byteOffset&3)throw new RangeError('"output" expected 4-byte aligned\
 byteOffset, got '+t.byteOffset);let{pos:n,buffer32:o}=this;this.finished=!0,this.buffer.fill(0,n),ze(o),this.compress(o,
0,!0),ze(o);let r=this.get(),s=t===this.buffer?o:He(t),i=Math.floor(this.outputLen/4);for(let l=0;l<i;l++)s[l]=We(r[l]);
let a=this.outputLen%4;if(!a)return;let c=i*4,d=r[i];for(let l=0;l<a;l++)t[c+l]=d>>>8*l}digest(){let{buffer:t,outputLen:n}=this;
this.digestInto(t);let o=t.slice(0,n);return this.destroy(),o}_cloneInto(t){let{buffer:n,length:o,finished:r,destroyed:s,
outputLen:i,pos:a}=this;return t||=new this.constructor({dkLen:i}),this.S&&t.S.set(this.S),t.buffer.set(n),t.destroyed=s,
t.finished=r,t.length=o,t.pos=a,t.outputLen=i,t}clone(){return this._cloneInto()}},Kn=class extends Xn{S=rt.slice();constructor(t={}){
t=Sr({},t,"opts",ta);let n=t.dkLen===void 0?64:t.dkLen;super(128,n,Int32Array),na(n,t,64,16,16);let{key:o,personalization:r,
salt:s}=t,i=0;o!==void 0&&(ct(o,void 0,"key"),i=o.length);let a=this.S;if(a[0]^=this.outputLen|i<<8|65536|1<<24,s!==void 0){
let c=He(qn(s));for(let d=0;d<4;d++)a[8+d]^=We(c[d])}if(r!==void 0){let c=He(qn(r));for(let d=0;d<4;d++)a[12+d]^=We(c[d])}
if(o!==void 0){let c=new Uint8Array(this.blockLen);c.set(o),this.update(c),Lt(c)}}get(){return this.S}compress(t,n,o){let r=this.
length,s=this.S,i=s[0],a=s[1],c=s[2],d=s[3],l=s[4],h=s[5],p=s[6],m=s[7],w=s[8],S=s[9],g=s[10],j=s[11],k=s[12],O=s[13],y=s[14],
x=s[15],A=rt[0],U=rt[1],C=rt[2],F=rt[3],N=rt[4],_=rt[5],L=rt[6],D=rt[7],q=rt[8]^(r|0),W=rt[9]^(r/4294967296|0),b=rt[10],
B=rt[11],R=o?~rt[12]:rt[12],v=o?~rt[13]:rt[13],G=rt[14],Y=rt[15],f=0,u=0,T=0,Q=ea;for(let J=0;J<192;J+=16)T=Q[J],u=i+w|0,
f=+(u>>>0<i>>>0),i=u+t[n+T]|0,f=f+ +(i>>>0<u>>>0)|0,a=((a+S|0)+t[n+T+1]|0)+f|0,f=W^a,u=q^i,W=u,q=f,u=A+q|0,U=(U+W|0)+ +(u>>>
0<A>>>0)|0,A=u,f=S^U,u=w^A,S=f>>>24|u<<8,w=f<<8|u>>>24,T=Q[J+1],u=i+w|0,f=+(u>>>0<i>>>0),i=u+t[n+T]|0,f=f+ +(i>>>0<u>>>0)|
0,a=((a+S|0)+t[n+T+1]|0)+f|0,f=W^a,u=q^i,W=f>>>16|u<<16,q=f<<16|u>>>16,u=A+q|0,U=(U+W|0)+ +(u>>>0<A>>>0)|0,A=u,f=S^U,u=w^
A,S=f<<1|u>>>31,w=f>>>31|u<<1,T=Q[J+2],u=c+g|0,f=+(u>>>0<c>>>0),c=u+t[n+T]|0,f=f+ +(c>>>0<u>>>0)|0,d=((d+j|0)+t[n+T+1]|0)+
f|0,f=B^d,u=b^c,B=u,b=f,u=C+b|0,F=(F+B|0)+ +(u>>>0<C>>>0)|0,C=u,f=j^F,u=g^C,j=f>>>24|u<<8,g=f<<8|u>>>24,T=Q[J+3],u=c+g|0,
f=+(u>>>0<c>>>0),c=u+t[n+T]|0,f=f+ +(c>>>0<u>>>0)|0,d=((d+j|0)+t[n+T+1]|0)+f|0,f=B^d,u=b^c,B=f>>>16|u<<16,b=f<<16|u>>>16,
u=C+b|0,F=(F+B|0)+ +(u>>>0<C>>>0)|0,C=u,f=j^F,u=g^C,j=f<<1|u>>>31,g=f>>>31|u<<1,T=Q[J+4],u=l+k|0,f=+(u>>>0<l>>>0),l=u+t[n+
T]|0,f=f+ +(l>>>0<u>>>0)|0,h=((h+O|0)+t[n+T+1]|0)+f|0,f=v^h,u=R^l,v=u,R=f,u=N+R|0,_=(_+v|0)+ +(u>>>0<N>>>0)|0,N=u,f=O^_,
u=k^N,O=f>>>24|u<<8,k=f<<8|u>>>24,T=Q[J+5],u=l+k|0,f=+(u>>>0<l>>>0),l=u+t[n+T]|0,f=f+ +(l>>>0<u>>>0)|0,h=((h+O|0)+t[n+T+
1]|0)+f|0,f=v^h,u=R^l,v=f>>>16|u<<16,R=f<<16|u>>>16,u=N+R|0,_=(_+v|0)+ +(u>>>0<N>>>0)|0,N=u,f=O^_,u=k^N,O=f<<1|u>>>31,k=
f>>>31|u<<1,T=Q[J+6],u=p+y|0,f=+(u>>>0<p>>>0),p=u+t[n+T]|0,f=f+ +(p>>>0<u>>>0)|0,m=((m+x|0)+t[n+T+1]|0)+f|0,f=Y^m,u=G^p,
Y=u,G=f,u=L+G|0,D=(D+Y|0)+ +(u>>>0<L>>>0)|0,L=u,f=x^D,u=y^L,x=f>>>24|u<<8,y=f<<8|u>>>24,T=Q[J+7],u=p+y|0,f=+(u>>>0<p>>>0),
p=u+t[n+T]|0,f=f+ +(p>>>0<u>>>0)|0,m=((m+x|0)+t[n+T+1]|0)+f|0,f=Y^m,u=G^p,Y=f>>>16|u<<16,G=f<<16|u>>>16,u=L+G|0,D=(D+Y|0)+
+(u>>>0<L>>>0)|0,L=u,f=x^D,u=y^L,x=f<<1|u>>>31,y=f>>>31|u<<1,T=Q[J+8],u=i+g|0,f=+(u>>>0<i>>>0),i=u+t[n+T]|0,f=f+ +(i>>>0<
u>>>0)|0,a=((a+j|0)+t[n+T+1]|0)+f|0,f=Y^a,u=G^i,Y=u,G=f,u=N+G|0,_=(_+Y|0)+ +(u>>>0<N>>>0)|0,N=u,f=j^_,u=g^N,j=f>>>24|u<<
8,g=f<<8|u>>>24,T=Q[J+9],u=i+g|0,f=+(u>>>0<i>>>0),i=u+t[n+T]|0,f=f+ +(i>>>0<u>>>0)|0,a=((a+j|0)+t[n+T+1]|0)+f|0,f=Y^a,u=
G^i,Y=f>>>16|u<<16,G=f<<16|u>>>16,u=N+G|0,_=(_+Y|0)+ +(u>>>0<N>>>0)|0,N=u,f=j^_,u=g^N,j=f<<1|u>>>31,g=f>>>31|u<<1,T=Q[J+
10],u=c+k|0,f=+(u>>>0<c>>>0),c=u+t[n+T]|0,f=f+ +(c>>>0<u>>>0)|0,d=((d+O|0)+t[n+T+1]|0)+f|0,f=W^d,u=q^c,W=u,q=f,u=L+q|0,D=
(D+W|0)+ +(u>>>0<L>>>0)|0,L=u,f=O^D,u=k^L,O=f>>>24|u<<8,k=f<<8|u>>>24,T=Q[J+11],u=c+k|0,f=+(u>>>0<c>>>0),c=u+t[n+T]|0,f=
f+ +(c>>>0<u>>>0)|0,d=((d+O|0)+t[n+T+1]|0)+f|0,f=W^d,u=q^c,W=f>>>16|u<<16,q=f<<16|u>>>16,u=L+q|0,D=(D+W|0)+ +(u>>>0<L>>>
0)|0,L=u,f=O^D,u=k^L,O=f<<1|u>>>31,k=f>>>31|u<<1,T=Q[J+12],u=l+y|0,f=+(u>>>0<l>>>0),l=u+t[n+T]|0,f=f+ +(l>>>0<u>>>0)|0,h=
((h+x|0)+t[n+T+1]|0)+f|0,f=B^h,u=b^l,B=u,b=f,u=A+b|0,U=(U+B|0)+ +(u>>>0<A>>>0)|0,A=u,f=x^U,u=y^A,x=f>>>24|u<<8,y=f<<8|u>>>
24,T=Q[J+13],u=l+y|0,f=+(u>>>0<l>>>0),l=u+t[n+T]|0,f=f+ +(l>>>0<u>>>0)|0,h=((h+x|0)+t[n+T+1]|0)+f|0,f=B^h,u=b^l,B=f>>>16|
u<<16,b=f<<16|u>>>16,u=A+b|0,U=(U+B|0)+ +(u>>>0<A>>>0)|0,A=u,f=x^U,u=y^A,x=f<<1|u>>>31,y=f>>>31|u<<1,T=Q[J+14],u=p+w|0,f=
+(u>>>0<p>>>0),p=u+t[n+T]|0,f=f+ +(p>>>0<u>>>0)|0,m=((m+S|0)+t[n+T+1]|0)+f|0,f=v^m,u=R^p,v=u,R=f,u=C+R|0,F=(F+v|0)+ +(u>>>
0<C>>>0)|0,C=u,f=S^F,u=w^C,S=f>>>24|u<<8,w=f<<8|u>>>24,T=Q[J+15],u=p+w|0,f=+(u>>>0<p>>>0),p=u+t[n+T]|0,f=f+ +(p>>>0<u>>>
0)|0,m=((m+S|0)+t[n+T+1]|0)+f|0,f=v^m,u=R^p,v=f>>>16|u<<16,R=f<<16|u>>>16,u=C+R|0,F=(F+v|0)+ +(u>>>0<C>>>0)|0,C=u,f=S^F,
u=w^C,S=f<<1|u>>>31,w=f>>>31|u<<1;s[0]^=i^A,s[1]^=a^U,s[2]^=c^C,s[3]^=d^F,s[4]^=l^N,s[5]^=h^_,s[6]^=p^L,s[7]^=m^D,s[8]^=
w^q,s[9]^=S^W,s[10]^=g^b,s[11]^=j^B,s[12]^=k^R,s[13]^=O^v,s[14]^=y^G,s[15]^=x^Y}destroy(){this.destroyed=!0,Lt(this.buffer32,
this.S)}},jr=be(e=>new Kn(e))});function Nr(e,t,n){e[t]=n>>>24,e[t+1]=n>>>16,e[t+2]=n>>>8,e[t+3]=n}function $r(e,t){let n=e[0],o=e[1],r=e[2],s=e[3],i=e[4],
a=e[5],c=e[6],d=e[7],l=0,h=0;for(let p=0;p<64;p+=2){let m=p&15,w=t[m];if(p>=16){let j=t[m+1&15],k=t[m+14&15];w=(w+((j>>>
7|j<<25)^(j>>>18|j<<14)^j>>>3)|0)+(t[m+9&15]+((k>>>17|k<<15)^(k>>>19|k<<13)^k>>>10)|0)|0,t[m]=w}l=((d+Pr[p]|0)+w|0)+(c^i&
(a^c))|0,l=l+((i>>>6|i<<26)^(i>>>11|i<<21)^(i>>>25|i<<7))|0,h=((n>>>2|n<<30)^(n>>>13|n<<19)^(n>>>22|n<<10))+(n&o^r&(n^o))|
0,d=c,c=a,a=i,i=s+l|0,s=r,r=o,o=n,n=l+h|0;let S=p+1&15,g=t[S];if(p>=16){let j=t[S+1&15],k=t[S+14&15];g=(g+((j>>>7|j<<25)^
(j>>>18|j<<14)^j>>>3)|0)+(t[S+9&15]+((k>>>17|k<<15)^(k>>>19|k<<13)^k>>>10)|0)|0,t[S]=g}l=((d+Pr[p+1]|0)+g|0)+(c^i&(a^c))|
0,l=l+((i>>>6|i<<26)^(i>>>11|i<<21)^(i>>>25|i<<7))|0,h=((n>>>2|n<<30)^(n>>>13|n<<19)^(n>>>22|n<<10))+(n&o^r&(n^o))|0,d=c,
c=a,a=i,i=s+l|0,s=r,r=o,o=n,n=l+h|0}e[0]=n+e[0]|0,e[1]=o+e[1]|0,e[2]=r+e[2]|0,e[3]=s+e[3]|0,e[4]=i+e[4]|0,e[5]=a+e[5]|0,
e[6]=c+e[6]|0,e[7]=d+e[7]|0}function ra(e,t,n,o,r,s){s.set(n);for(let a=0;;a+=64){let c=Math.min(64,Math.max(0,t-a)),d=0;
for(;d+4<=c;d+=4){let m=a+d;r[d>>>2]=e[m]<<24|e[m+1]<<16|e[m+2]<<8|e[m+3]}for(let m=d>>>2;m<16;m++)r[m]=0;let l=0,h=24;for(;d<
c;d++,h-=8)l|=e[a+d]<<h;t>=a&&c<64&&(r[d>>>2]=l|128<<h);let p=t-a<56;if(p&&(r[15]=t*8),$r(s,r),p)break}let i=new Uint8Array(
o);for(let a=0;a<o;a+=4)Nr(i,a,s[a>>>2]);return i}function sa(e,t,n,o){let r=!Qn,s=r?Ze:new Int32Array(16),i=r?oa:new Int32Array(
8);r&&(Qn=!0);try{return ra(e,t,n,o,s,i)}finally{for(let a=0;a<16;a++)s[a]=0;for(let a=0;a<8;a++)i[a]=0;r&&(Qn=!1)}}function ia(e,t){
let n=e.outputLen;return Ye(e,119,(o,r)=>sa(o,r,t,n))}function Cr(e,t,n){let o=e[0]|0,r=e[1]|0,s=e[2]|0,i=e[3]|0,a=e[4]|
0,c=e[5]|0,d=e[6]|0,l=e[7]|0,h=e[8]|0,p=e[9]|0,m=e[10]|0,w=e[11]|0,S=e[12]|0,g=e[13]|0,j=e[14]|0,k=e[15]|0;for(let y=0;y<
80;y++){let x=y&15;if(y>=16){let b=t[x+1&15],B=n[x+1&15],R=t[x+14&15],v=n[x+14&15],G=b>>>1^B<<31^b>>>8^B<<24^b>>>7,Y=b<<
31^B>>>1^b<<24^B>>>8^b<<25^B>>>7,f=R>>>19^v<<13^R<<3^v>>>29^R>>>6,u=R<<13^v>>>19^R>>>29^v<<3^R<<26^v>>>6,T=n[x+9&15]+n[x]+
(Y>>>0)+(u>>>0);t[x]=t[x+9&15]+t[x]+G+f+(T/2**32|0),n[x]=T}let A=h>>>14^p<<18^h>>>18^p<<14^h<<23^p>>>9,U=h<<18^p>>>14^h<<
14^p>>>18^h>>>9^p<<23,C=(k>>>0)+_r[2*y+1]+n[x]+((g^p&(w^g))>>>0)+(U>>>0),F=j+_r[2*y]+t[x]+(S^h&(m^S))+A,N=o>>>28^r<<4^o<<
30^r>>>2^o<<25^r>>>7,_=o<<4^r>>>28^o>>>2^r<<30^o>>>7^r<<25,L=o&s^a&(o^s),D=r&i^c&(r^i);j=S,k=g,S=m,g=w,m=h,w=p;let q=(l>>>
0)+C;h=d+F+(q/2**32|0)|0,p=q|0,d=a,l=c,a=s,c=i,s=o,i=r;let W=C+(_>>>0)+(D>>>0);o=F+N+L+(W/2**32|0)|0,r=W|0}let O=(e[1]>>>
0)+(r>>>0);e[0]+=o+(O/2**32|0),e[1]=O,O=(e[3]>>>0)+(i>>>0),e[2]+=s+(O/2**32|0),e[3]=O,O=(e[5]>>>0)+(c>>>0),e[4]+=a+(O/2**
32|0),e[5]=O,O=(e[7]>>>0)+(l>>>0),e[6]+=d+(O/2**32|0),e[7]=O,O=(e[9]>>>0)+(p>>>0),e[8]+=h+(O/2**32|0),e[9]=O,O=(e[11]>>>
0)+(w>>>0),e[10]+=m+(O/2**32|0),e[11]=O,O=(e[13]>>>0)+(g>>>0),e[12]+=S+(O/2**32|0),e[13]=O,O=(e[15]>>>0)+(k>>>0),e[14]+=
j+(O/2**32|0),e[15]=O}function kr(e,t,n){if(n+4<=t)return e[n]<<24|e[n+1]<<16|e[n+2]<<8|e[n+3];let o=0;for(let r=0;r<4&&
n+r<=t;r++)o|=(n+r<t?e[n+r]:128)<<24-8*r;return o}function ca(e,t,n,o,r,s,i){r.set(n);let a=t<112?128:256;for(let d=0;d<
a;d+=128){for(let l=0;l<16;l++)s[l]=kr(e,t,d+l*8),i[l]=kr(e,t,d+l*8+4);d+128===a&&(i[15]=t*8),Cr(r,s,i)}let c=new Uint8Array(
o);for(let d=0;d<o;d+=4)Nr(c,d,r[d>>>2]);return c}function da(e,t,n,o){let r=!Jn,s=r?aa:new Int32Array(16),i=r?Xe:new Uint32Array(
16),a=r?Ke:new Uint32Array(16);r&&(Jn=!0);try{return ca(e,t,n,o,s,i,a)}finally{Lt(s,i,a),r&&(Jn=!1)}}function ua(e,t){let n=e.
outputLen;return Ye(e,239,(o,r)=>da(o,r,t,n))}var Pr,Ze,Qn,oa,to,eo,_r,Xe,Ke,aa,Jn,no,oo,Lr,ro,so=H(()=>{Ir();ee();Pr=Yn(
new Int32Array(64),Math.cbrt,-366505483),Ze=new Int32Array(new ArrayBuffer(64)),Qn=!1;oa=new Int32Array(8);to=class extends we{S;constructor(t,n){
super(64,t,8,!1);let o=new Int32Array(8);o.set(n),this.S=o}get(){return this.S}_cloneInto(t){return(t||=new this.constructor).
S.set(this.S),this._cloneIntoMeta(t)}process(t,n){for(let o=0;o<16;o++,n+=4)Ze[o]=t.getInt32(n,!1);$r(this.S,Ze)}roundClean(){
for(let t=0;t<16;t++)Ze[t]=0}destroy(){this.destroyed=!0,this.buffer.fill(0);for(let t=0;t<8;t++)this.S[t]=0}},eo=class extends to{constructor(){
super(32,zn)}},_r=(()=>{let e=new Uint32Array(160),t=BigInt,n=t(2),o=t(3),r=t(2**32);for(let s=2,i=0;i<160;s++){let a=2;
for(;s%a;)a++;if(a<s)continue;let c=t(s)<<t(192),d=t(Math.ceil(Math.cbrt(s)*2**40))<<t(24),l;do l=d,d=(n*l+c/(l*l))/o;while(d<
l);e[i++]=Number(l/r),e[i++]=Number(l%r)}return e})(),Xe=new Uint32Array(16),Ke=new Uint32Array(16),aa=new Int32Array(16),
Jn=!1;no=class extends we{S;constructor(t,n){super(128,t,16,!1),this.S=new Int32Array(n)}get(){return this.S}_cloneInto(t){
return(t||=new this.constructor).S.set(this.S),this._cloneIntoMeta(t)}process(t,n){for(let o=0;o<16;o++,n+=8)Xe[o]=t.getUint32(
n),Ke[o]=t.getUint32(n+4);Cr(this.S,Xe,Ke)}roundClean(){Lt(Xe,Ke)}destroy(){this.destroyed=!0,Lt(this.buffer,this.S)}},oo=
class extends no{constructor(){super(64,Zn)}},Lr=ia(be(()=>new eo,Vn(1)),zn),ro=ua(be(()=>new oo,Vn(3)),Zn)});async function Ur(e){return e.length<la||!("subtle"in crypto)?fa(e):new Uint8Array(await crypto.subtle.digest("SHA-256",
e)).toHex()}function fa(e){return Mr?.hash("sha256",e)??Lr(e).toHex()}function Qe(...e){return jr(Rt(e),{dkLen:32})}var Mr,
la,fu,Je=H(()=>{"use strict";vr();so();It();Mr=globalThis.process?.getBuiltinModule?.("node:crypto"),la=Mr?65536:4096,fu=
8<<20});function ne(e){let t=e.getKeyScheme();if(t!=="ED25519")throw new TypeError(`The ledger accepts only Ed25519 keys, not ${t}\
.`);return je(Qe(Uint8Array.of(Mt),e.getPublicKey().toRawBytes()))}var Mt,Fr,oe=H(()=>{"use strict";Je();ht();Mt=0,Fr=1});function pa(e){let t=Math.floor((e-1)/3);return[e-2*t,e-t]}function qr(e){let[t,n]=pa(e);return t*n*65534}var Wr=H(()=>{
"use strict"});function re(e,t){let n=(o,r)=>{let s=ya(o,r);return P(s.nShards>=4&&s.nShards<=1e3,`no network has ${s.nShards} shards`),
P(s.epochDurationMs>0&&s.maxEpochsAhead>0,"the network has no epochs"),s};return e.get("v1/ledger/info",{},n,t)}async function se(e,t,n,o){
try{return await e.get(`v1/ledger/accounts/${t}`,{limit:1,minHeight:n},ba,o)}catch(r){if(r instanceof E&&r.reason==="ACC\
OUNT_NOT_FOUND")return;throw r}}function ao(e,t,n){let o=(r,s)=>{let i=ve(r,s);if(i.get("type")==="sharedBlob")return io(
i.get("blob"),"blob");if(i.get("type")==="blob")return io(r,s);throw new E("NotFound",`Object ${t} is not a blob.`)};return e.
get(`v1/ledger/objects/${t}`,{},o,n)}async function*co(e,t,n,o){let r;do{let s=await e.get(`v1/${t}`,{owner:n,after:r},ga,
o);if(s.after!==void 0&&s.after===r)throw new E("VerificationFailed","The gateway's list does not end.");yield*s.objects,
r=s.after}while(r!==void 0)}async function ie(e,t,n,o,{probe:r,required:s}={}){let i=[];for(let a of Pe(t,ma)){let c={blobs:[
...new Set(a)].join(","),owner:n,probe:r},{blobs:d,renewalFee:l}=await(s?Ea(e,c,o):e.get("v1/holdings",c,xa,o));for(let h of a){
let p=d.find(m=>m.blobId===h);if(!p)throw new E("VerificationFailed",`The gateway was asked who holds blob ${h}, but lef\
t it out.`);i.push({...p,renewalFee:l})}}return i}function Ea(e,t,n){let o=I({renewalFee:et,blobs:nt(Gr),probed:M(it)});
return e.retries(n).run(async()=>{let s=await(await e.send("v1/holdings",{query:t,headers:{Accept:"application/json"},signal:n})).
json(o);if(s.probed!==!1)return s;throw new E("Unavailable","The gateway is busy, and could not check that the nodes hav\
e the blobs.")})}var ma,ya,ba,wa,io,ga,Gr,xa,Nu,$u,Cu,At=H(()=>{"use strict";St();Ot();Z();ma=100,ya=I({networkId:lt,epoch:V,
epochStart:M(Fn),epochDurationMs:V,maxEpochsAhead:V,nShards:V,prices:I({storagePricePerUnit:et,readPricePerMib:M(et)}),head:I(
{time:Fn,height:M(V)}),fees:M(I({storeFee:et,defaultMaxFee:et}))});ba=I({balance:et,nonce:V});wa=(e,t)=>new Map([...ve(e??
{},t)].map(([n,o])=>[n,z(o,"an attribute")])),io=I({id:lt,blobId:me,certifiedEpoch:M(V),deletable:it,storage:I({endEpoch:V,
storageSize:et}),attributes:wa});ga=I({objects:nt(io),after:M(lt)});Gr=I({blobId:me,endEpoch:M(V),encodingType:M(z),unreadable:M(
it),permanentEndEpoch:M(V),owned:M(nt(I({objectId:lt,endEpoch:V,deletable:it,contentType:M(z)}))),kept:M(I({objectId:lt,
endEpoch:V,funds:et,fundedUntilEpoch:V}))}),xa=I({renewalFee:et,blobs:nt(Gr)});Nu=I({maxBodySize:M(et),maxBlobSize:M(et)}),
$u=I({compactPacks:M(it),balancedPacks:M(it)}),Cu=I({url:z})});async function*an(e,t,n,o){let r=e.retries(o),s=n.start;for(;s<n.end;)try{for await(let i of va(e,t,{start:s,end:n.end},
o))s+=i.length,r.reached(s),yield i;return}catch(i){if(i instanceof E&&i.status===416)return;await r.pauseAfter(i)}}async function*va(e,t,n,o){
let r=Number.isFinite(n.end)?n.end-1:"",s=n.start===0&&r===""?{}:{Range:`bytes=${n.start}-${r}`},i=await e.send(`v1/blob\
s/${t}`,{headers:s,signal:o}),a=Pa(i,n);for await(let c of i.parts()){let d=c.subarray(Math.max(n.start-a,0),n.end-a);if(a+=
c.length,d.length>0&&(yield d),a>n.end)return}}function Pa(e,t){if(e.status!==206)return 0;if(e.headers.get("Content-Ran\
ge")?.startsWith(`bytes ${t.start}-`))return t.start;throw e.discard(),new E("VerificationFailed",`The gateway was asked\
 for the bytes from ${t.start}, but sent another range.`)}var po=H(()=>{"use strict";Z()});async function Zr(e,t,n,o){return n.length<=qr(await e.getShards(o))&&await e.computeBlobId(n,o)===t}function Xr(e){return new E(
"VerificationFailed",`The gateway sent bytes that do not match blob ${e}.`)}var Kr=H(()=>{"use strict";Z();Wr()});var _a,Tt,cn=H(()=>{"use strict";St();Z();ht();_a=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0}),Tt=class e{#t;#n;#e=0;constructor(t){
this.#t=t,this.#n=new DataView(t.buffer,t.byteOffset,t.length)}static whole(t,n){let o=new e(t),r=n(o);return P(o.#e===t.
length,"it has bytes after its end"),r}withBytes(t){let n=this.#e;return[t(),this.#t.subarray(n,this.#e)]}fixed(t){return this.#t.
subarray(this.#o(t),this.#e)}u8(){return ft(this.#t,this.#o(1))}u16(){return this.#n.getUint16(this.#o(2),!0)}u32(){return this.#n.
getUint32(this.#o(4),!0)}u64(){return this.#n.getBigUint64(this.#o(8),!0)}u53(){let t=Number(this.u64());return P(Number.
isSafeInteger(t),"a number is 2^53 or more"),t}uleb(){let t=0;for(let n=1;n<2**32;n*=128){let o=this.u8();if(t+=(o&127)*
n,!(o>=128)){if(P(o>0||n===1,"a length is not in its shortest form"),t<2**32)return t;break}}throw new mt("a length has \
more than 32 bits")}bool(){let t=this.u8();return P(t<=1,"a flag is neither 0 nor 1"),t===1}bytes(){return this.fixed(this.
uleb())}string(){let t=this.bytes();try{return _a.decode(t)}catch(n){throw new mt("a string is not UTF-8",{cause:n})}}hash(){
return this.fixed(32).toHex()}blobId(){return fe(this.fixed(32))}objectId(){return je(this.fixed(32))}option(t){return this.
bool()?t():void 0}vector(t){let n=[];for(let o=this.uleb();o>0;o--)n.push(t());return n}#o(t){return P(t<=this.#t.length-
this.#e,"it ends too early"),this.#e+=t,this.#e-t}}});var ka,mo,ol,Qr=H(()=>{"use strict";ka=65536,mo=16,ol=ka+mo});function Jr(e){if(!e.isWellFormed())return"it is not well-formed Unicode";if(/[^ -~\u0080-\uffff]/.test(e))return"it has\
 a control character";if(e.length>yo/3&&Gt(e).length>yo)return`it has more than ${yo} bytes`;if(/(^|\/)\.{0,2}(\/|$)/.test(
e))return"a name in it is empty, '.' or '..'"}function jt(e,t){let n=0;for(;n<e.length&&e[n]===t[n];)n++;return(e.codePointAt(
n)??-1)-(t.codePointAt(n)??-1)}function ts(e){return/^(?! )[ -~]{0,254}[!-~]$/.test(e)}var yo,ge=H(()=>{"use strict";It();
yo=1024});function un({isPrivate:e}){return e?mo:0}function ln(e){let t=e.string(),n=Jr(t);return P(n===void 0,`a path is not allo\
wed, because ${n}`),t}function fn(e,t,n){let o=t[e.uleb()],r=e.u32(),s=e.u32();return P(o!==void 0,"a place names a blob\
 that is not listed"),P(s>n&&s<=bo,"a place is empty or longer than 4 MiB"),P(r+s<=o.size,"a place ends outside its blob"),
{blobId:o.blobId,offset:r,length:s}}var bo,dn,wo=H(()=>{"use strict";Qr();Z();ge();bo=4<<20,dn=4096});function ns(e){return P(String.fromCharCode(...e.subarray(0,hn.length))===hn,"the blob is not the root of a collection"),
P(e.length<=pn,"its root is larger than 16 MiB"),Tt.whole(e,t=>{t.fixed(hn.length);let n=t.u8();if(n===go)return $a(t,e);
let o=`it has version ${n}, and this client reads versions ${es} and ${go}`;if(n>go)throw new Dt(o);return P(n===es,o),is(
t,{isPrivate:!1,...rs(t),blobs:ss(t)})})}function os(e,{blobs:t}){return Tt.whole(e,n=>is(n,{isPrivate:!0,...rs(n),blobs:t}))}
function Eo({pages:e},t){let[n,o]=[0,e.length];for(;n<o;){let r=n+o>>>1;jt(e[r]?.firstPath??"",t)<=0?n=r+1:o=r}return n-
1}function $a(e,t){let[n,o]=e.withBytes(()=>ss(e)),r=t.subarray(0,hn.length+1+o.length),s=t.subarray(r.length);return e.
fixed(Math.max(s.length,xo+Na)),{blobs:n,head:r,salt:s.subarray(0,xo),sealed:s.subarray(xo)}}function rs(e){return{fileCount:e.
u53(),size:e.u53()}}function ss(e){let t=e.vector(()=>Ca(e));return P(Wt(t,(n,o)=>he(n.blobId,o.blobId)),"the blobs of i\
ts root are out of order"),new Map(t.map(n=>[n.blobId,n]))}function is(e,t){let{fileCount:n}=t,o=[...t.blobs.values()],r=e.
vector(()=>La(e,o,un(t)));return P(Wt(r,(s,i)=>jt(s.firstPath,i.firstPath)),"its pages are out of order"),P(n>=r.length&&
n<=r.length*dn,"its pages cannot hold its number of files"),{...t,pages:r}}function Ca(e){let t={blobId:e.blobId(),size:e.
u32()};return P(t.size>0,"it lists an empty blob"),t}function La(e,t,n){let o=ln(e);if(e.bool())return{firstPath:o,content:{
...fn(e,t,n),sha256:e.hash()}};let s=e.bytes();return P(s.length>0&&s.length<=bo,"a page is empty or larger than 4 MiB"),
{firstPath:o,content:s}}var pn,hn,es,go,xo,Na,So=H(()=>{"use strict";St();cn();ht();Z();wo();ge();pn=16<<20,hn="WCOL",es=
1,go=2,xo=32,Na=33});async function mn(e,t,n,o){let r=await Vt(an(e.gateway,or(t),{start:0,end:pn+1},o));if(!n&&r.length<=pn&&!await Zr(e,t,r,
o))throw await e.findCompactBlob(t,o)?new E("InvalidCollection",`Blob ${t} is compact or balanced, so it is not the root\
 of a collection.`):Xr(t);return Et("InvalidCollection",`Collection ${t}`,()=>ns(r))}var Ao,To=H(()=>{"use strict";po();
Kr();ht();Z();_e();So();Ao=451});function as(e,t,n){let{blobs:o,files:r}=Tt.whole(e,i=>{let a=i.vector(()=>Fa(t,i.blobId())),c=i.uleb();return P(c>0&&c<=
dn,`a page has ${c} files`),{blobs:a,files:Array.from({length:c},()=>Da(i,a,un(t)))}});P(Wt(o,(i,a)=>he(i.blobId,a.blobId)),
"the blobs of a page are out of order"),P(Ua(r).length===o.length,"a page lists a blob that it does not use"),P(Wt(r,(i,a)=>jt(
i.path,a.path)),"the files of a page are out of order"),P(ft(r,0).path===ft(t.pages,n).firstPath,"a page does not start \
with its first path");let s=t.pages[n+1];return P(!s||jt(ft(r,r.length-1).path,s.firstPath)<0,"a page reaches into the n\
ext"),r}function Ua(e){return[...new Set(e.flatMap(t=>t.chunks.map(n=>n.blobId)))].sort(he)}function Fa(e,t){let n=e.blobs.
get(t);return P(n!==void 0,"a page uses a blob that the root does not list"),n}function Da(e,t,n){let o=ln(e),r=e.string(),
s=e.u53(),i=e.hash(),a=e.vector(()=>fn(e,t,n)),c=a.map(d=>({...d,sha256:a.length>1?e.hash():i}));return P(ts(r),"a conte\
nt type is not 1 to 255 printable ASCII characters without a space at either end"),P(s===Ct(c,d=>d.length-n),"the size o\
f a file is not that of its chunks"),P(s>0||i===Ma,"an empty file has the hash of other bytes"),{path:o,contentType:r,size:s,
sha256:i,chunks:c}}var Ma,cs=H(()=>{"use strict";St();cn();ht();Z();wo();ge();Ma="e3b0c44298fc1c149afbf4c8996fb92427ae41\
e4649b934ca495991b7852b855"});var Ha,yn,ds=H(()=>{"use strict";St();po();It();Je();Z();_e();cs();ge();So();Ha=16,yn=class e{collectionId;root;#t;#n;#e=new Map;constructor(t,n,o,r){
this.#t=t,this.#n=r,this.collectionId=n,this.root=o}static async unlock(t,n,o){if(!("sealed"in o))return new e(t.gateway,
n,o);let{encryption:r}=t.options,s=r&&new(await import("./cipher.ts")).CollectionCipher(r.export()),i=await s?.openRoot(
o);if(!i)return;let a=Et("InvalidCollection",`Collection ${n}`,()=>os(i,o));return new e(t.gateway,n,a,s)}async findFile(t,n){
let o=Eo(this.root,t);return o<0?void 0:(await this.#o(o,n)).find(r=>r.path===t)}async*listFiles(t,n){let{pages:o,fileCount:r,
size:s}=this.root,i={files:r,bytes:s};for(let a=Math.max(Eo(this.root,t),0);a<o.length;a++){let{firstPath:c}=ft(o,a);if(jt(
c,t)>0&&!c.startsWith(t))return;let d=await this.#o(a,n);i.files-=d.length,i.bytes-=Ct(d,l=>l.size),this.check(()=>P(i.files>=
0&&i.bytes>=0,"its pages have more files or bytes than its root says")),yield*d.filter(l=>l.path.startsWith(t))}this.check(
()=>P(t!==""||i.files+i.bytes===0,"its pages have fewer files or bytes than its root says"))}async readChunks(t,n){let{blobId:o,
offset:r}=ft(t,0),s=await Vt(an(this.#t,o,{start:r,end:r+Ct(t,a=>a.length)},n)),i=await Promise.all(t.map(a=>this.openChunk(
a,s.subarray(a.offset-r))));return this.#n?Rt(i):s}async openChunk({blobId:t,offset:n,length:o,sha256:r},s){let i=s.subarray(
0,o),a=this.#n?await this.#n.openChunk(i,r):i;if(a&&i.length===o&&await Ur(a)===r)return a;let c=`Bytes ${n} to ${n+o} o\
f blob ${t}`;throw new E("VerificationFailed",`${c} do not have the SHA-256 that collection ${this.collectionId} lists.`)}check(t){
return Et("InvalidCollection",`Collection ${this.collectionId}`,t)}async#o(t,n){n?.throwIfAborted();let o=this.#e.get(t)??
await this.#s(t,n);return this.#e.delete(t),this.#e.set(t,o),this.#e.size>Ha&&this.#e.delete(ft([...this.#e.keys()],0)),
o}async#s(t,n){let{content:o}=ft(this.root.pages,t),r=o instanceof Uint8Array?o:await this.readChunks([o],n);return this.
check(()=>as(r,this.root,t))}}});function bn(e){return e.slice(0,Bo).join(", ")+(e.length>Bo?` and ${e.length-Bo} more`:"")}var Bo,qa,wn,us=H(()=>{"use s\
trict";Ot();Z();At();To();ds();Bo=10,qa=I({blobs:nt(me)}),wn=class{#t;#n;#e;#o=[];#s=[];#r=new Set;constructor(t,n,o){this.#t=
t,this.#n=n,this.#e=o}async plan(t){let{packs:n,manifest:o}=await this.#c(this.#n);this.#r=new Set(n);for(let s of n.length>
0?t:[]){let i=await this.#f(s);i?.packs.some(a=>this.#r.has(a))&&this.#o.push(i)}let r=new Set(this.#o.flatMap(s=>s.packs));
return o&&await this.#h(o,r),[...this.#r].filter(s=>!r.has(s))}async reportSurvivors(){let t=[...this.#r,this.#n],o=(await ie(
this.#t.gateway,t,void 0,this.#e).catch(c=>{if(!(c instanceof E))throw c;return this.#t.warn(`The collection is deleted,\
 but what stays readable is unknown. ${c.message}`),[]})).filter(c=>c.endEpoch!==void 0).map(c=>c.blobId);if(o.length===
0)return;let r=this.#a(new Set(o)).map(c=>c.path),s=this.#o.map(c=>c.id),i=r.length===0?`the blobs ${bn(o)}`:bn(r),a=s.length===
0?"Other copies of the blobs exist.":`Packs are shared with ${bn(s)}.`;this.#t.warn(`Still readable, in whole or in part\
: ${i}. ${a}`)}#a(t){return this.#s.filter(n=>n.chunks.some(o=>t.has(o.blobId)))}async#c(t){try{let n=await mn(this.#t,t,
this.#t.trusts({}),this.#e);return{id:t,packs:[...n.blobs.keys()],manifest:await this.#d(t,n)}}catch(n){if(n instanceof E&&
n.status===Ao)return{id:t,packs:await this.#l(t)};throw n}}async#d(t,n){try{return await yn.unlock(this.#t,t,n)}catch(o){
if(!Nt(o,"InvalidCollection"))throw o;this.#t.warn(`The report of files that stay readable may be incomplete. ${o.message}`);
return}}async#l(t){try{let{blobs:n}=await this.#t.gateway.get(`v1/blocked-collections/${t}`,{},qa,this.#e);return n.filter(
o=>o!==t)}catch(n){if(!Nt(n,"Refused")&&!Nt(n,"NotFound"))throw n;if(t!==this.#n&&n.status!==Ao){let r=`Nothing was dele\
ted: collection ${t} may share blobs with it. It is blocked, and its packs are unknown.`;throw new E("Refused",`${r} Del\
ete it first, or use another gateway.`)}let o=t===this.#n?"They stay until they expire.":`It loses any that it shares wi\
th ${this.#n}.`;return this.#t.warn(`Collection ${t} is blocked, and its packs are unknown. ${o}`),[]}}async#f(t){try{return await this.#c(
t)}catch(n){if(Nt(n,"InvalidCollection")&&!(n.cause instanceof Dt))return;if(!Nt(n,"NotFound"))throw n;await this.#t.confirm(
t,"missing",this.#e,o=>o.status!=="certified");return}}async#h(t,n){try{for await(let r of t.listFiles("",this.#e))this.#s.
push(r);let o=[];for(let r of this.#a(n))await this.#u(r)||o.push(r.path);if(o.length===0)return;this.#t.warn(`Shared pa\
cks still hold bytes of removed, renamed or changed files: ${bn(o)}.`)}catch(o){if(!(o instanceof E))throw o;this.#t.warn(
`The report of files that stay readable may be incomplete. ${o.message}`)}}async#u(t){for(let{manifest:n}of this.#o)if(!n||
(await n.findFile(t.path,this.#e))?.sha256===t.sha256)return!0;return!1}}});function xn(e,t){let n=new Uint8Array(32);crypto.getRandomValues(n.subarray(0,16));let o=e.maxFee??t??0n;return t===void 0||
o<gn?{...e,salt:n}:{...e,maxFee:o-new DataView(n.buffer).getBigUint64(0)%(o/100n)}}var gn,Ro=H(()=>{"use strict";gn=1000000n});var hs={};Ti(hs,{formatDigest:()=>Ee,signAndSend:()=>Qa});async function Qa(e,t,n,o,r){let{gateway:s,options:i}=e,a=ne(t);
for(let c=1;;c++){let[{networkId:d,calendar:l},{fees:h}]=await Promise.all([e.getState(r),re(s,r)]),p=await se(s,a,o,r);
if(!p?.balance){let S="On a development network, `walrus get-wal` supplies some.";throw new E("Refused",`Account ${a} ha\
s no WAL. ${S}`,{reason:"EInsufficientBalance"})}Ue(p.balance,n.staked,h);let m={networkId:d,sender:a,nonce:p.nonce,expiryEpoch:l.
epoch+1,maxFee:i.maxFee},w=await n.sign(xn(m,h?.defaultMaxFee),t);try{return{digest:w.digest,...await Ja(e,w,m,r)}}catch(S){
if(!(S instanceof E&&S.reason==="EWrongNonce"&&!S.mayHavePaid)||c>=za)throw S}await Ce(Math.random()*Math.min(20<<c,500),
r)}}async function Ja({gateway:e,options:t},{bytes:n,digest:o},r,s){let i=!1;try{return await e.retries(s).run(async()=>{
s?.throwIfAborted();try{let c=await(await e.send("v1/ledger/transactions",{method:"POST",headers:Xa,body:n,signal:s})).bytes(
Za);return Et("VerificationFailed","The gateway's response",()=>ec(c,o))}catch(a){throw i||=!fs(a),a}})}catch(a){throw i?
tc(Ee(o),r,a):(a instanceof E&&(a.mayHavePaid=a.reason==="EWrongNonce"?!t.trustGateway:t.trustedGenesis!==void 0),a)}}function Ee(e){
let t="";for(let n=BigInt(`0x${e.toHex()}`);n>0n;n/=58n)t=Ka.charAt(Number(n%58n))+t;return"1".repeat([...e,1].findIndex(
n=>n!==0))+t}function fs(e){if(!(e instanceof E)||!e.reason||e.reason==="EExpiredTransaction")return!1;let t=e.status??0;
return e.reason==="LEDGER_JOURNAL_FULL"||t>=400&&t<500&&t!==408}function tc(e,{nonce:t,expiryEpoch:n},o){let r=o instanceof
E?o:void 0,i=fs(o)||r?.reason==="EExpiredTransaction"||!(o instanceof Error)?"":`${o.message.replace(/\.$/,"")}. `,a=`Th\
e outcome of transaction ${e} is unknown. ${i}It may have taken effect, or may still do so. An unchanged balance, or "no\
t found" at /ledger/transactions/${e} in the dashboard, proves nothing until the account's nonce is above ${t} or epoch ${n}\
 has ended.`,c=new E(r?.code??"Unavailable",a,{cause:o,reason:"OUTCOME_UNKNOWN"});return c.mayHavePaid=!0,c}function ec(e,t){
let n=new Tt(e);return P(n.hash()===t.toHex(),"it is about another transaction"),{height:n.u53(),reason:n.option(()=>n.string())}}
var za,Za,Xa,Ka,Io=H(()=>{"use strict";cn();Z();Dn();Qt();oe();At();Ro();za=16,Za=4<<20,Xa={"Content-Type":"application/\
octet-stream",Accept:"application/octet-stream"},Ka="123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"});Z();Ot();Z();_e();var vi=16<<20,Pi=65536,_i=500,ki=I({error:I({message:z,details:nt(I({reason:M(z)}))})}),ke=class{status;headers;#t;#n;#e;constructor(t,n,o){
this.status=t.status,this.headers=t.headers,this.#t=t.body,this.#n=n,this.#e=o}async*parts(){let t=this.#t?.getReader(),
n=!1;try{for(;t;){let{done:o,value:r}=await this.#n.wait(()=>t.read(),this.#e);if(o)break;yield r}n=!0}finally{this.#n.end(
n)}}bytes(t){return Vt(this.parts(),t)}async json(t){let n=new TextDecoder().decode(await this.bytes(vi));return Et("Ver\
ificationFailed","The gateway's response",()=>Bt(n,t))}discard(){this.#n.end(!1)}async toError(){let{message:t,reason:n}=Ni(
await this.#o()),o=Number(this.headers.get("Retry-After")),r=t.slice(0,_i).replace(/\p{Cc}+/gu," ").trim();return n==="N\
OT_FOUND"?new E("Refused",`The gateway lacks a route, and may need a newer release: ${r}`,{status:this.status,reason:n}):
new E($i(this.status),`The gateway returned ${this.status}${r&&`: ${r}`}`,{status:this.status,reason:n,retryAfter:o>0?1e3*
o:void 0})}async#o(){let t=new TextDecoder,n="";for await(let o of this.parts())if(n+=t.decode(o,{stream:!0}),n.length>Pi)
break;return n}};function Ni(e){try{let{error:t}=Bt(e,ki);return{message:t.message,reason:t.details[0]?.reason}}catch(t){
if(t instanceof mt)return{message:e};throw t}}function $i(e){return e===404?"NotFound":e===402?"PaymentRequired":[408,429,
500,502,503,504].includes(e)?"Unavailable":"Refused"}Z();var Ci=2**31-1,Ne=class{#t=new AbortController;#n;#e;#o=()=>this.#t.abort();constructor(t,n){n?.throwIfAborted(),this.#n=
t,this.#e=n,n?.addEventListener("abort",this.#o)}get signal(){return this.#t.signal}async wait(t,n){let o=setTimeout(this.#o,
Math.min(n,Ci));try{return this.#e?.throwIfAborted(),await t()}catch(r){let s=this.signal.aborted?`sent nothing for ${n}\
 ms`:`is unreachable or broke the connection: ${cr(r)}`;throw this.end(!1),this.#e?.throwIfAborted(),new E("Unavailable",
`The gateway at ${this.#n} ${s}.`,{cause:r})}finally{clearTimeout(o)}}end(t){this.#e?.removeEventListener("abort",this.#o),
t||this.#o()}};function cr(e){return e instanceof Error?(e.cause===void 0?"":cr(e.cause))||e.message:String(e)}Dn();var Ui=4<<20,Yt=class{maxAttempts;url;#t;#n;#e;constructor(t,n){this.url=Fi(t),this.maxAttempts=n.maxAttempts??4,this.#t=
n.retryDelay??1e3,this.#n=n.timeout??1e5,this.#e=(o,r)=>(n.fetch??fetch)(o,r),gt("maxAttempts",this.maxAttempts,1),gt("r\
etryDelay",this.#t,0),gt("timeout",this.#n,1)}retries(t){return new $e(this.maxAttempts,this.#t,t)}async send(t,n){let o=new URL(
t,this.url);for(let[l,h]of Object.entries(n.query??{}))h!==void 0&&o.searchParams.set(l,String(h));let r=new Headers(n.headers),
s=new Ne(this.url.origin,n.signal),i={method:n.method??"GET",headers:r,body:n.body??null,signal:s.signal},a=Math.round(this.#n*
(1+(n.work??0)/Ui)),c=await s.wait(()=>this.#e(o,i),a),d=new ke(c,s,this.#n);if(!c.ok)throw await d.toError();return d}get(t,n,o,r){
let s={query:n,headers:{Accept:"application/json"},signal:r};return this.retries(r).run(async()=>(await this.send(t,s)).
json(o))}};function Fi(e){let t=URL.canParse(e)?new URL(e):void 0;if(t?.protocol!=="http:"&&t?.protocol!=="https:")throw new TypeError(
`Invalid gateway ${JSON.stringify(e)}: expected a URL that starts with http:// or https://.`);if(t.username||t.password)
throw new TypeError("A gateway's URL cannot have a user or password. Send them with the fetch option.");return t.pathname.
endsWith("/")||(t.pathname+="/"),t}function ur(){let e=[];document.addEventListener("focusin",t=>{!(t.target instanceof Element)||t.target.closest("dialog")||
(e=t.target.closest(".wallet")?t.composedPath().filter(n=>n instanceof HTMLElement):[])}),new MutationObserver(()=>{if(e[0]?.
isConnected!==!1||document.activeElement!==document.body)return;let t=e.find(n=>n.isConnected&&n.matches("article, secti\
on"));e=[],t?.setAttribute("tabindex","-1"),t?.focus({preventScroll:!0})}).observe(document.body,{childList:!0,subtree:!0})}function $(e,t,...n){let o=Object.assign(document.createElement(e),t);return o.append(...n),o}function zt(e,t,n="button"){
return $("button",{type:"button",className:n,onclick:({detail:o})=>o>1||t()},e)}var Le=class{#t=$("div",{});#n=$("p",{className:"wallet-notice",role:"status"});#e;constructor(t){this.#e=t,t.replaceChildren(
this.#t,this.#n)}get networkId(){return this.#e.getAttribute("data-network")??""}get serverAccounts(){return this.#e.getAttribute(
"data-servers")?.split(" ")??[]}showObstacle(t){this.#t.replaceChildren($("p",{},t))}showClosed(t,n){let o=$("input",{type:"\
file",className:"sr"});o.onchange=()=>{let[i]=o.files??[];o.value="",i&&t(i)};let r=$("label",{className:"button filled"},
"Open a key file",o),s=zt("Create a key",n);this.#t.replaceChildren($("p",{},"The key stays in this tab until you close \
or reload it. It is never sent anywhere."),$("div",{className:"buttons"},r,s))}showOpen(t,n){let o=$("button",{type:"but\
ton",className:"link",title:"Copy the address"},"Copy");o.dataset.copy=t,this.#t.replaceChildren($("p",{},"Address: ",$(
"span",{className:"id"},t),o),$("div",{className:"buttons"},zt("Close the wallet",n)))}say(t){this.#n.textContent=t}};ht();Z();Xt();Qt();St();mr();It();Je();oe();var tn=64;function en(e,t){return Pe(e,Math.floor((tn-1)/t))}var dt=class{#t=new Jt;#n=0;#e=0;#o=0;#s=0n;get staked(){
return this.#s}reserveSpace(t,n){return this.#r(10).u64(t).u32(n),this.#e++}registerBlob(t,n,o,r,s){return this.#r(20,t).
blobId(n).fixed(o).u64(r).u8(Fr).bool(s),this.#e++}extendBlob(t,n){this.#r(22,t).u32(n),this.#o++}deleteBlob(t){this.#r(
24,t)}burnBlob(t){this.#r(25,t)}setAttribute(t,n,o){this.#r(29,t).string(n).string(o)}shareBlob(t){return this.#r(32,t),
this.#e++}fundSharedBlob(t,n){this.#r(33,t).u64(n)}stake(t,n){return this.#r(90,t).u64(n),this.#s+=n,this.#e++}requestWithdrawal(t){
this.#r(91,t)}withdrawStake(t){this.#r(92,t)}voteWithStake(t,n,o){this.#r(119,t).objectId(n).bool(o)}toBytes({networkId:t,
sender:n,nonce:o,expiryEpoch:r,maxFee:s,salt:i}){let a=s!==void 0&&this.#o===this.#n,c=i!==void 0&&this.#n<tn&&!a,d=new Jt().
u8(s===void 0?1:2);return d.objectId(t).objectId(n).u64(o).u32(r),d.uleb(this.#n+Number(c)).fixed(this.#t.toBytes()),c&&
d.uleb(115).fixed(i),(s===void 0?d:d.u64(s)).toBytes()}async sign(t,n){let o=this.toBytes(t),r=Qe(Gt("walrus-cloud/tx/1"),
o),s=await n.sign(r);if(s.length!==64)throw new TypeError(`The signer returned ${s.length} bytes, but an Ed25519 signatu\
re has 64.`);let i=new Jt().fixed(o).u8(Mt).fixed(s).fixed(n.getPublicKey().toRawBytes()).toBytes();return{digest:r,bytes:i}}#r(t,n){
this.#n++;let o=this.#t.uleb(t);return n===void 0?o:typeof n=="string"?o.u8(0).objectId(n):o.u8(1).u16(n)}};async function Dr(e,t,n,o){if(n<Zt)throw new RangeError(`A stake must be at least 1 WAL. The amount is ${at(n>0n?n:0n)}.`);
let r=t.startsWith("0x")?qt(t):(await Kt(e,o)).find(({name:i})=>i===t)?.id;if(r===void 0)throw new E("NotFound",`There i\
s no storage node ${JSON.stringify(t)}.`);let s=new dt;return{transaction:s,created:s.stake(r,n),warnings:await pr(e,r,o)}}
async function Hr(e,{address:t,height:n},o,r,s){let i=qt(o),a=(await hr(e,n,s)).find(p=>p.id===i);if(!a)throw new E("Not\
Found",`Proposal ${i} is not open. Voting ends with the epoch of a proposal.`);let d=(await Me(e,t,n,s)).filter(({canVote:p,
votes:m})=>p&&m.every(w=>w.proposal!==i)),[l,...h]=en(d,1).map(p=>ha(p,i,r));if(!l)throw new E("Refused",`Account ${t} h\
as no active stake that has not voted on this proposal.`);return{proposal:a,ballots:[l,...h]}}function ha(e,t,n){let o=new dt;
for(let r of e)o.voteWithStake(r.id,t,n);return{transaction:o,principal:e.reduce((r,s)=>r+s.principal,0n)}}ht();Xt();Qt();At();Ot();Z();var Sa=I({activation:M(V),leaves:M(V),payout:M(et)}),Vr={height:V,reason:M(z),cost:I({storage:et,write:et,other:et})},
Aa=I({...Vr,events:nt(I({fields:Sa}))}),Ta=I({receipt:M(I(Vr)),oldest:V,hasOlder:it});async function Yr(e,t,n){try{for(let o;;){
let{receipt:r,oldest:s,hasOlder:i}=await e.get(`v1/ledger/transactions/${t}`,{from:n,before:o},Ta,void 0);if(r)return r;
if(s<=n)return"absent";if(!i||s>=(o??1/0))return"unknown";o=s}}catch(o){if(o instanceof E&&(!o.isTransient||o.reason==="\
EVENTS_UNREADABLE"))return"unknown";throw o}}async function nn(e,t,n){let o={"Content-Type":"application/octet-stream",Accept:"\
application/json"};return(await e.send(`v1/ledger/${t}`,{method:"POST",headers:o,body:n})).json(Aa)}function on({events:e},t){
return e.map(n=>n.fields[t]).find(n=>n!==void 0)}var uo="application/vnd.walrus.collection",lo="application/vnd.walrus.collection-part";function fo(e){return e.contentType===
uo||e.contentType===lo}function Ba(e){return e.toSorted((t,n)=>n.endEpoch-t.endEpoch)[0]}function rn(e,t){return Ba((e.owned??
[]).filter(n=>fo(n)&&!(t&&n.deletable)))}function ho(e,{permanent:t,hasAccount:n}){let o=n||t?void 0:e.endEpoch,r=[rn(e,
t)?.endEpoch,e.permanentEndEpoch,e.kept?.fundedUntilEpoch,o];return Math.max(...r.map(s=>s??0))}Z();At();ht();var Oa="walrus-site",Ra="walrus-site-previous";var Ia="walrus-site-name";function ja(e){return/^(?!-)[a-z0-9-]{0,62}[a-z0-9]$/.test(e)}function sn(e){let t=(o,r)=>r(e.
get(o)??"")?e.get(o):void 0,n=t(Oa,Ht);if(n!==void 0)return{collectionId:n,previousCollectionId:t(Ra,Ht),name:t(Ia,ja)}}async function zr(e,t,n,o){let r=new Set;for await(let{id:s,attributes:i}of co(e.gateway,"sites",t,o)){let a=sn(i);if(a?.
collectionId===n)throw new E("Refused",`The site ${a.name??s} shows collection ${n}. Move or delete the site first.`);a&&
r.add(a.collectionId)}for await(let s of co(e.gateway,"collections",t,o))r.add(s.blobId);return r.delete(n),r}St();us();To();At();ht();var Oo;async function ls(e,t,n){Oo??=Wa(n);let o=new(await Oo).BlobEncoder(t),r;try{[r]=o.compute_metadata(e)}catch(s){
let i="Publish large files as a collection, or set trustGateway.";throw new RangeError(`Cannot compute the blob id of ${e.
length} bytes (${String(s)}). ${i}`,{cause:s})}return o.free(),fe(Uint8Array.from(r))}async function Wa(e){try{let t=await import("@mysten/walrus-wasm"),
n=async o=>t.default(o===void 0?void 0:{module_or_path:o});return await n(e).catch(o=>{let r=e===void 0&&Ga();if(!r)throw o;
return n(r)}),t}catch(t){Oo=void 0;let n="Serve @mysten/walrus-wasm/web/walrus_wasm_bg.wasm, and pass its address as was\
mUrl.";throw new Error(`Cannot load the WebAssembly that checks blob ids (${String(t)}). ${n}`,{cause:t})}}function Ga(){
let e=/^(.*\/node_modules\/)\.vite\/deps\//.exec(import.meta.url)?.[1];return e&&`${e}@mysten/walrus-wasm/web/walrus_was\
m_bg.wasm`}ht();Z();Z();var Va=7*864e5,Ya=864e13,xe=class{now;epoch;maxEpochs;#t;#n;constructor(t){this.now=t.now,this.epoch=t.epoch,this.maxEpochs=
t.maxEpochs,this.#t=t.nextStart,this.#n=t.epochDuration}startOf(t){return new Date(Math.min(this.#t+(t-this.epoch-1)*this.#n,
Ya))}endFor(t){if(!(t instanceof Date)||Number.isNaN(t.getTime()))throw new TypeError(`Invalid time: ${String(t)} is not\
 a valid Date.`);if(t.getTime()<=this.now)throw new E("Refused",`${t.toISOString()} is not after the network's time, ${new Date(
this.now).toISOString()}.`);return this.epoch+1+Math.ceil(Math.max(t.getTime()-this.#t,0)/this.#n)}epochsOf(t){let n=Math.
min(1+Math.ceil(Va/this.#n),this.maxEpochs);return(this.endAfter(this.epoch,t)??this.epoch+n)-this.epoch}endAfter(t,{epochs:n,
expiresOn:o}){if(n!==void 0&&o!==void 0)throw new TypeError("Set only one of epochs and expiresOn.");return n===void 0?o===
void 0?void 0:this.#e(this.endFor(o)):(gt("epochs",n,1),this.#e(t+n))}#e(t){let n=this.epoch+this.maxEpochs;if(t<=n)return t;
let o=`This network sells at most ${this.maxEpochs} epochs ahead, until ${this.startOf(n).toISOString()}`;throw new E("R\
efused",`${o}, not ${t-this.epoch}. Use keep() for a longer time.`)}};At();Z();oe();At();var ps=new WeakMap,En=class{address;#t;#n;#e=0;constructor(t,n){this.address=ne(n),this.#t=t,this.#n=n}get height(){return this.#e}async getBalance(t){
return(await se(this.#t.gateway,this.address,this.#e,t))?.balance??0n}submit(t,n){let r=(ps.get(this.#n)??Promise.resolve()).
then(()=>this.#o(t,n));return ps.set(this.#n,Promise.allSettled([r]).then(()=>{})),r}async submitEach(t,n,o,r){let s=en(
t,n).map(i=>{let a=new dt;for(let c of i)o(a,c);return a});await this.submitAll(s,r)}async submitAll(t,n){for(let[o,r]of t.
entries())try{await this.submit(r,n)}catch(s){throw s instanceof E&&(s.mayHavePaid||=o>0),s}}async#o(t,n){let{signAndSend:o}=await Promise.resolve().then(()=>(Io(),hs)),
{digest:r,height:s,reason:i}=await o(this.#t,this.#n,t,this.#e,n);if(this.#e=Math.max(this.#e,s),i===void 0)return r;let a=new E(
"Refused",`The ledger aborted the transaction: ${i}.`,{reason:i});throw a.mayHavePaid=!0,a}};var Sn=class{options;gateway;sender;#t;#n;constructor(t,n){if(n.trustGateway&&n.trustedGenesis!==void 0)throw new TypeError(
"Set only one of trustGateway and trustedGenesis.");gt("minHeight",n.minHeight??0,0),gt("maxProofAge",n.maxProofAge??0,0),
this.options={...n},this.gateway=new Yt(t,this.options),this.sender=n.account&&new En(this,n.account)}get address(){return this.
sender?.address}get verifiedHeight(){return this.#t?.height??this.options.minHeight??0}requireSender(){if(!this.sender)throw new TypeError(
"This client has no account: set the option account.");return this.sender}warn(t){(this.options.onWarning??console.warn)(
t)}trusts(t){return t.trustGateway??this.options.trustGateway??!1}async getState(t){let n=await this.#e();if(n){let{networkId:h,
shards:p,epochDuration:m,maxEpochs:w}=n.genesis,{epoch:S,time:g}=await n.prove(er,t),j=g.getTime();return{networkId:h,shards:p,
calendar:new xe({now:j,epoch:S,nextStart:j,epochDuration:m,maxEpochs:w})}}let o=await re(this.gateway,t),{networkId:r,epoch:s,
nShards:i,epochDurationMs:a,maxEpochsAhead:c}=o,d=o.head.time||Date.now(),l=Math.max((o.epochStart??d)+a,d);return this.#n=
i,{networkId:r,shards:i,calendar:new xe({now:d,epoch:s,nextStart:l,epochDuration:a,maxEpochs:c})}}async getShards(t){return(await this.#e())?.
genesis.shards??this.#n??(await this.getState(t)).shards}async computeBlobId(t,n){return ls(t,await this.getShards(n),this.
options.wasmUrl)}async findCompactBlob(t,n){let{CompactBlob:o}=await import("./blobs/compact.ts");return o.find(this.gateway,
t,await this.getShards(n),n)}async prove(t,n){return(await this.#e())?.prove(t,n)}async confirm(t,n,o,r){let s=await this.
prove(t,o);if(s&&!r(s))throw new E("VerificationFailed",`The gateway reports blob ${t} as ${n}, but the ledger's proof d\
oes not show it.`)}async#e(){let t=this.options.trustedGenesis;if(t!==void 0&&!this.#t){let{LightClient:n}=await import("./proofs/light-client.ts");
this.#t??=new n(this.gateway,t,this.options)}return this.#t}};Z();var tt=class extends Error{},nc="This proposal is closed. Voting ends with the epoch in which a change was proposed.",
jo="This wallet does not have enough WAL.",ms="The gateway cannot tell whether this transaction took effect. Check the b\
alance before you repeat it.",oc=new Map([["EStakeBelowThreshold","A stake must be at least 1 WAL."],["EInsufficientBala\
nce",jo],["EPoolIsNotActive","This node no longer accepts stake."],["EObjectNotFound","This stake or file no longer exis\
ts."],["ENotOwner","This stake or file belongs to another account."],["ENotStaked","The withdrawal of this stake has bee\
n requested already."],["EWithdrawDirectly","This stake needs no request. It can be withdrawn at once."],["ENotWithdrawi\
ng","This stake has become active, so its withdrawal must be requested first."],["EWithdrawEpochNotReached","This stake \
cannot be withdrawn yet."],["EDuplicateVote","These stakes have voted on this proposal already."],["EStakeNotActive","On\
ly a stake that is active in this epoch can vote."],["EInvalidEpochsAhead","The network does not store files for that lo\
ng. Try fewer epochs."],["EStorageExceeded","The network does not have enough free space."],["EResourceBounds","This fil\
e has expired."],["ENotCertified","The nodes have not confirmed that they hold this file."],["EBlobNotDeletable","This f\
ile was stored as permanent."],["EFeeTooLow","The fee has risen above the limit that you confirmed. Try again."],["EWron\
gNonce","Another transaction of this wallet came first, so this one has no effect. Check what that one did before you tr\
y again."],["EExpiredTransaction","The transaction expired before it reached the ledger, so it has no effect."],["EWrong\
Network","The transaction was signed for another network, so it has no effect here."]]);function ae(e,t){return t&&e==="\
EObjectNotFound"?nc:oc.get(e)??`The ledger refuses this, for the reason ${e}.`}function An(e){return e===void 0?"Outcome\
 unknown":e?"Done":"Not done"}function vo(e){return e instanceof E&&e.code==="Refused"&&/^E[A-Z][a-z]/.test(e.reason??"")?
e.reason:void 0}function Tn(e){let t=e instanceof E&&e.status!==void 0?vo(e):void 0;return t!==void 0?ae(t,!1):e instanceof
E&&e.isTransient?"The gateway cannot be reached from this browser. Try again later.":e instanceof Error?e.message:String(
e)}function bt(e){return e.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,t=>`\\u${t.charCodeAt(0).toString(16).padStart(
4,"0")}`)}function ys(e){return/^[\w./:-]+$/.test(e)?e:`'${bt(e).replaceAll("'","'\\''")}'`}function vt(e){return`${e.slice(
0,6)}\u2026${e.slice(-4)}`}var rc=3e4;function Po({id:e,blobId:t,attributes:n}){let o=sn(n);if(o)return{collectionId:o.collectionId,siteId:e,subject:`\
the site ${o.name??vt(e)}`};let r=n.get("content-type");if(r===lo)throw new tt("This is a part of a collection. Extend o\
r delete the whole collection.");return r===uo?{collectionId:t,siteId:void 0,subject:`the collection ${vt(t)}`}:void 0}async function bs(e,{
collectionId:t,subject:n},o){let r=gs(e,[]),s=await mn(r,t,!0,void 0),i=await ie(e.gateway,[...s.blobs.keys(),t],e.owner,
void 0),a={hasAccount:!0,permanent:rn(ft(i,i.length-1),!0)!==void 0},c=ir(i.map(w=>ho(w,a))),d=c+o,l=i.filter(w=>ho(w,a)<
d),h=d-(await r.getState(void 0)).calendar.epoch,p=["collection","extend",t,"--epochs",String(h)],m=new dt;for(let w of l){
let S=rn(w,a.permanent);if(!S)throw new tt(`A part of ${n} has expired, or is not yours. Publish its files again.`);m.extendBlob(
S.objectId,d-S.endEpoch)}return xs(l.length,p),{title:`Extend ${n} by ${Es(o,"epoch")}?`,transaction:m,command:p,done:`Y\
ou have extended ${n} until epoch ${d} begins.`,describe:()=>`All its parts then last until epoch ${d} begins. Now the f\
irst one ends when epoch ${c} begins.`}}function ws(e,t){let{siteId:n,subject:o}=t;return n===void 0?ic(e,t):sc(n,o)}function sc(e,t){
let n=new dt;return n.burnBlob(e),{title:`Delete ${t} for good?`,transaction:n,command:["site","delete",e],done:`You hav\
e deleted ${t}.`,describe:()=>"This destroys the site's address: every link to it stops working, and no new site can get\
 it. This cannot be undone. Its files stay stored as a collection, and nothing is refunded."}}async function ic(e,{collectionId:t,
subject:n}){let o=[],r=gs(e,o),s=await zr(r,e.owner,t,void 0),i=await new wn(r,t,void 0).plan(s),c=(await ie(e.gateway,[
...i,t],e.owner,void 0)).flatMap(({owned:h=[]})=>h).filter(h=>h.deletable&&fo(h));if(c.length===0)throw new tt(`This wal\
let has no deletable copy of ${n}.`);let d=["collection","delete",t];xs(c.length,d);let l=new dt;for(let h of c)l.deleteBlob(
h.objectId);return{title:`Delete ${n} for good?`,transaction:l,command:d,done:`You have deleted ${n}.`,describe:()=>`Thi\
s destroys your copy of all its files, in ${Es(c.length,"blob")}, and no site can roll back to it. This cannot be undone\
, and nothing is refunded. Parts that your other collections need, and copies of others, stay readable.`+o.map(h=>` ${bt(
h)}`).join("")}}function gs({gateway:e},t){return new Sn(e.url,{trustGateway:!0,maxAttempts:2,timeout:rc,onWarning:n=>t.
push(n)})}function xs(e,t){if(e>tn)throw new tt(`It has too many parts for one transaction. Use the command: walrus ${t.
join(" ")}`)}function Es(e,t){return`${e} ${t}${e===1?"":"s"}`}var ac=new Map([["stake",cc],["request",dc],["withdraw",uc],["vote",lc],["extend",fc],["delete",hc]]);function Ss(e,t){let n=ac.
get(e);if(!n)throw new TypeError(`The wallet has no action ${JSON.stringify(e)}.`);return n(t)}async function cc({gateway:e,
fields:t}){let n=lr(t.get("amount")??"");if(n===void 0)throw new tt("Enter an amount of WAL, such as 100 or 1.5.");let o=(await Kt(
e)).find(({id:d})=>d===t.get("node"));if(!o)throw new tt("Choose a node.");let{transaction:r,warnings:s}=await Dr(e,o.id,
n),i=s.map(d=>`Warning: ${bt(d)} `).join(""),a=/^[A-Za-z][\w.-]*$/.test(o.name),c=`${at(n)} with ${a?o.name:`\u201C${bt(
o.name)}\u201D (${vt(o.id)})`}`;return{title:`Stake ${c}?`,transaction:r,command:["stake","--node",a?o.name:o.id,"--amou\
nt",fr(n)],done:`You have staked ${c}.`,describe:d=>`${i}The stake with node ${vt(o.id)} earns and votes from epoch ${on(
d,"activation")}. Once it is active, a withdrawal takes up to two epochs.`}}async function As({gateway:e,owner:t,fields:n}){
let o=(await Me(e,t,0)).find(({id:r})=>r===n.get("stake"));if(!o)throw new tt("This wallet no longer has this stake.");return{
...o,subject:`${at(o.principal)} with ${bt(o.nodeName)}`}}async function dc(e){let{id:t,node:n,subject:o}=await As(e),r=new dt;
return r.requestWithdrawal(t),{title:`Request the withdrawal of ${o}?`,transaction:r,command:["request-withdraw-stake",n,
t],done:`You have requested the withdrawal of ${o}.`,describe:s=>`The stake stays with its node until epoch ${on(s,"leav\
es")} begins. You can then withdraw it with its rewards. A request cannot be taken back.`}}async function uc(e){let{id:t,
subject:n}=await As(e),o=new dt;return o.withdrawStake(t),{title:`Withdraw the stake of ${n}?`,transaction:o,command:["w\
ithdraw-stake",t],done:`You have withdrawn the stake of ${n}.`,describe:r=>`The wallet receives ${at(on(r,"payout")??0n)}\
.`}}async function lc({gateway:e,owner:t,fields:n}){let o=n.get("side")==="for"?"for":"against",{proposal:r,ballots:s}=await Hr(
e,{address:t,height:0},n.get("proposal")??"",o==="for"),[{transaction:i,principal:a}]=s,c=at(a),d=s.length>1?" Your stak\
es do not fit into one transaction, so vote again with the others.":"";return{title:`Vote ${o} \u201C${bt(r.title)}\u201D?`,
transaction:i,isVote:!0,command:["vote",r.id,`--${o}`],done:`You have voted ${o} with ${c}.${d}`,describe:()=>`${bt(r.details)}\
 Your ${c} count ${o} it, whatever their nodes vote. A vote is final.${d}`}}async function fc(e){let{gateway:t,fields:n}=e,
o=n.get("epochs")?.trim()??"";if(!/^[1-9]\d{0,5}$/.test(o))throw new tt("Enter a whole number of epochs.");let r=qt(n.get(
"object")??""),s=await ao(t,r,void 0),i=Po(s);if(i)return bs(e,i,Number(o));let{blobId:a,storage:c}=s,d=new dt;d.extendBlob(
r,Number(o));let l=c.endEpoch+Number(o);return{title:`Extend this file by ${o} ${o==="1"?"epoch":"epochs"}?`,transaction:d,
command:["extend","--blob-obj-id",r,"--epochs-extended",o],done:`The file is now stored until epoch ${l} begins.`,describe:()=>`\
Blob ${a} then expires when epoch ${l} begins, instead of epoch ${c.endEpoch}.`}}async function hc(e){let t=qt(e.fields.
get("object")??""),n=await ao(e.gateway,t,void 0),o=Po(n);if(o)return ws(e,o);let r=new dt;return r.deleteBlob(t),{title:"\
Delete this file?",transaction:r,command:["delete","--object-ids",t],done:"You have deleted the file.",describe:()=>`Thi\
s destroys your copy of blob ${n.blobId}, which cannot be undone. Nothing is refunded. Copies that others have stored st\
ay readable.`}}var Bn=class{closed;#t=$("h2",{id:"wallet-question"},"One moment");#n=$("div",{});#e=$("p",{role:"status"});#o=zt("Cance\
l",()=>this.#r.close());#s=$("div",{className:"buttons"},this.#o);#r=$("dialog",{className:"wallet"},this.#t,this.#n,this.#e,
this.#s);constructor(){this.#r.setAttribute("aria-labelledby",this.#t.id),this.closed=new Promise(t=>this.#r.addEventListener(
"close",()=>t())).then(()=>this.#r.remove()),document.body.append(this.#r),this.#r.showModal(),this.#o.focus()}ask(t,{effect:n,
costs:o},r){let s=o.map(([c,d])=>$("div",{},$("dt",{},c),$("dd",{},d))),i=$("button",{type:"button",className:"link",title:"\
Copy the command"},"Copy");i.dataset.copy=r,this.#t.textContent=t,this.#n.replaceChildren($("p",{id:"wallet-effect"},n),
$("dl",{className:"facts"},...s),$("p",{className:"quiet"},"The same with the command:",i),$("pre",{},r)),this.#r.setAttribute(
"aria-describedby","wallet-effect");let a=new Promise(c=>{let l=zt("Confirm",()=>{l.disabled=!0,this.#o.textContent="Clo\
se",this.#o.focus(),c(!0)},"button filled");this.#s.append(l)});return Promise.race([a,this.closed.then(()=>!1)])}showProgress(t){
this.#e.textContent=t}showOutcome({isDone:t,text:n}){this.#t.textContent=An(t),this.#n.replaceChildren(),this.#r.removeAttribute(
"aria-describedby"),this.#e.textContent=n,this.#o.textContent="Close",this.#s.querySelector(".filled")?.remove()}};Ot();var On="walrus-wallet-sent:",Ts="walrus-wallet-sent",pc=10,Bs=I({digest:z,networkId:z,sender:z,time:V,title:z,command:z,
outcome:M(I({isDone:M(it),text:z,height:M(V)}))});function Rn(e,t){return Object.entries(localStorage).filter(([n])=>n.startsWith(
On)).map(([,n])=>Bt(n,Bs)).filter(n=>n.networkId===e&&n.sender===t).sort((n,o)=>o.time-n.time)}function Os({networkId:e,
sender:t},{command:n}){let o=()=>Rn(e,t).filter(s=>s.command===n.join(" ")&&s.outcome?.isDone),r=new Set(o().map(s=>s.digest));
return()=>o().some(s=>!r.has(s.digest))}function Rs(e,{networkId:t,sender:n},{title:o,command:r}){for(let s of Rn(t,n).slice(
pc-1))localStorage.removeItem(On+s.digest);vs({digest:e,networkId:t,sender:n,time:Date.now(),title:o,command:r.join(" "),
outcome:void 0})}function Is(e,t){let n=localStorage.getItem(On+e);n!==null&&vs({...Bt(n,Bs),outcome:t})}function js(e){
addEventListener("storage",e),addEventListener(Ts,e)}function vs(e){localStorage.setItem(On+e.digest,JSON.stringify(e)),
dispatchEvent(new Event(Ts))}function Ps(e){let t=$("h2",{id:"sent"},"Your recent transactions"),n=$("ul",{className:"transactions"},...e.map(mc)),o=$(
"p",{className:"quiet"},"This list has those that you have sent from this browser.");document.querySelector(".wallet-his\
tory")?.replaceChildren(...e.length>0?[t,n,o]:[])}function mc({digest:e,time:t,title:n,outcome:o}){let r=o?.isDone===!1?
"badge bad":"badge",s=$("span",{className:r},o?An(o.isDone):"Not answered yet"),i=new Date(t).toISOString(),a=$("p",{className:"\
quiet"},$("time",{dateTime:i},i.slice(0,16).replace("T"," ")));if(o?.height!==void 0||o?.isDone===void 0){let d=`ledger/\
transactions/${e}${o?.height===void 0?"":`?block=${o.height}`}`;a.append(" \xB7 ",$("a",{className:"id",href:d},vt(e)))}
let c=o&&!o.isDone?[$("p",{},o.text)]:[];return $("li",{},$("p",{},n.replace(/\?$/,"")," ",s),...c,a)}so();ee();ee();function jn(e,t,n=()=>{}){if(!Array.isArray(e))throw new TypeError(`"${t}" expected array, got type=${typeof e}`);for(let o=0;o<
e.length;o++)n(e[o],`${t}[${o}]`);return e}var ut=(e,t,n)=>ct(e,t,n),ce=pt;function Pt(e,t="object"){if(e===null||typeof e!="object"||Array.isArray(e)||ArrayBuffer.isView(e)||Object.prototype.toString.
call(e)!=="[object Object]")throw new TypeError(t==="object"?"expected valid options object":`"${t}" expected object, go\
t type=${typeof e}`);return e}var _s=(e,t)=>Object.prototype.hasOwnProperty.call(e,t);function X(e,t){let n=e;if(_s(n,t))
return e[t];if(t in n){for(let o=Object.getPrototypeOf(n);o!==null;o=Object.getPrototypeOf(o))if(_s(o,t)){if(o===Object.
prototype)return;throw new TypeError(`param "${String(t)}" is invalid: expected own property`)}}}function Ut(e,t){if(typeof e!=
"function")throw new TypeError(`"${t}" is invalid: expected function, got ${typeof e}`);return e}var Ns=Ge,_o=(...e)=>Gn(
...e),$s=e=>Ve(e),Se=Fe,ko=e=>Ar(e),In=BigInt(0),ks=BigInt(1),yc=e=>e?`"${e}" `:"";function yt(e,t=""){if(typeof e!="boo\
lean")throw new TypeError(yc(t)+"expected boolean, got type="+typeof e);return e}function bc(e){if(typeof e=="bigint"){if(!_t(
e))throw new RangeError("positive bigint expected, got "+e)}else ce(e);return e}function Ae(e,t=""){if(typeof e!="number"){
let n=t&&`"${t}" `;throw new TypeError(n+"expected number, got type="+typeof e)}if(!Number.isSafeInteger(e)){let n=t&&`"${t}\
" `;throw new RangeError(n+"expected safe integer, got "+e)}}function Cs(e){if(typeof e!="string")throw new TypeError("hex string expected, got "+typeof e);return e===""?In:BigInt("\
0x"+e)}function vn(e){return Cs(Ge(e))}function de(e){return Cs(Ge(kt(ct(e)).reverse()))}function No(e,t){if(pt(t),t===0)
throw new Error("zero output length is invalid");e=bc(e);let n=t*2,o=e.toString(16);if(o.length>n)throw new RangeError("\
number is too large");return Ve(o.padStart(n,"0"))}function Ls(e,t){return No(e,t).reverse()}function kt(e){return Uint8Array.from(ut(e))}function _t(e){return typeof e=="bigint"&&In<=e}function $o(e,t,n){return _t(e)&&_t(t)&&_t(n)&&t<=e&&e<n}function Co(e,t,n,o){
if(!$o(t,n,o))throw new RangeError("expected valid "+e+": "+n+" <= n < "+o+", got "+t)}function Lo(e){if(e<In)throw new Error(
"expected non-negative bigint, got "+e);return e===In?0:e.toString(2).length}var Ms=e=>(ce(e,"n"),(ks<<BigInt(e))-ks);function xt(e,t={},n={},o="object"){Pt(e,o),Pt(t,"fields"),Pt(n,"optFields");function r(i,a,c){let d=o==="object"?`param\
 "${String(i)}"`:`"${o}.${String(i)}"`,l;if(!c&&a==="function")l=e[i];else try{l=X(e,i)}catch{throw new TypeError(`${d} \
is invalid: expected own property`)}if(c&&l===void 0)return;let h=typeof l;if(h!==a||l===null)throw new TypeError(`${d} \
is invalid: expected ${a}, got ${h}`)}let s=(i,a)=>Object.entries(i).forEach(([c,d])=>r(c,d,a));s(t,!1),s(n,!0)}var st=BigInt(0),K=BigInt(1),Ft=BigInt(2),Ds=BigInt(3),Mo=BigInt(4),Hs=BigInt(5),wc=BigInt(7),qs=BigInt(8),gc=BigInt(9),
xc=BigInt(15),Ws=BigInt(16),Ec=BigInt("0x10000000000000000");function ot(e,t){if(t<=st)throw new Error("mod: expected po\
sitive modulus, got "+t);let n=e%t;return n>=st?n:t+n}function Sc(e,t,n){if(n<=K)throw new Error("pow: expected modulus \
> 1, got "+n);if(typeof t!="bigint")throw new TypeError("invalid exponent: expected bigint, got "+typeof t);if(t<st)throw new Error(
"invalid exponent, negatives unsupported");if(t===st)return K;if(t===K)return e;let o=e%n;if(o<st&&(o+=n),t<Ec){let a=K;
for(;t>st;)t&K&&(a=a*o%n),o=o*o%n,t>>=K;return a}let r=[];for(;t>st;)r.push(Number(t&xc)),t>>=Mo;let s=new Array(16);s[0]=
K,s[1]=o;for(let a=2;a<16;a++)s[a]=s[a-1]*o%n;let i=s[r[r.length-1]];for(let a=r.length-2;a>=0;a--){i=i*i%n,i=i*i%n,i=i*
i%n,i=i*i%n;let c=r[a];c!==0&&(i=i*s[c]%n)}return i}function wt(e,t,n){if(n<=K)throw new Error("pow2: expected modulus >\
 1, got "+n);if(t<st)throw new Error("pow2: expected non-negative exponent, got "+t);let o=e;for(;t-- >st;)o*=o,o%=n;return o}
function Us(e,t){if(e===st)throw new Error("invert: expected non-zero number");if(t<=K)throw new Error("invert: expected\
 modulus > 1, got "+t);let n=ot(e,t),o=t,r=st,s=K;for(;n!==st;){let a=o/n,c=o-n*a,d=r-s*a;o=n,n=c,r=s,s=d}if(o!==K)throw new Error(
"invert: does not exist");return ot(r,t)}function Uo(e,t,n){let o=e;if(!o.eql(o.sqr(t),n))throw new Error("Cannot find square root")}function Fo(e,t){if((e&K)===
st)throw new Error(t+": expected odd modulus, got "+e)}function Gs(e,t){let n=e,o=(n.ORDER+K)/Mo,r=n.pow(t,o);return Uo(
n,r,t),r}function Ac(e,t){let n=e,o=(n.ORDER-Hs)/qs,r=n.mul(t,Ft),s=n.pow(r,o),i=n.mul(t,s),a=n.mul(n.mul(i,Ft),s),c=n.mul(
i,n.sub(a,n.ONE));return Uo(n,c,t),c}function Tc(e){let t=kn(e),n=Vs(e),o=n(t,t.neg(t.ONE)),r=n(t,o),s=n(t,t.neg(o)),i=(e+
wc)/Ws;return((a,c)=>{let d=a,l=d.pow(c,i),h=d.mul(l,o),p=d.mul(l,r),m=d.mul(l,s),w=d.eql(d.sqr(h),c),S=d.eql(d.sqr(p),c);
l=d.cmov(l,h,w),h=d.cmov(m,p,S);let g=d.eql(d.sqr(h),c),j=d.cmov(l,h,g);return Uo(d,j,c),j})}function Vs(e){if(e<Ds)throw new Error(
"sqrt is not defined for small field");Fo(e,"tonelliShanks");let t=e-K,n=0;for(;t%Ft===st;)t/=Ft,n++;let o=Ft,r=kn(e);for(;Te(
r,o)===1;)if(o++>1e3)throw new Error("Cannot find square root: probably non-prime P");if(n===1)return Gs;let s=r.pow(o,t),
i=(t+K)/Ft;return function(c,d){let l=c;if(l.is0(d))return d;if(Te(l,d)!==1)throw new Error("Cannot find square root");let h=n,
p=l.mul(l.ONE,s),m=l.pow(d,t),w=l.pow(d,i);for(;!l.eql(m,l.ONE);){if(l.is0(m))throw new Error("Cannot find square root: \
probably non-prime P");let S=1,g=l.sqr(m);for(;!l.eql(g,l.ONE);)if(S++,g=l.sqr(g),S===h)throw new Error("Cannot find squ\
are root");let j=K<<BigInt(h-S-1),k=l.pow(p,j);h=S,p=l.sqr(k),m=l.mul(m,p),w=l.mul(w,k)}return w}}function Bc(e){return Fo(
e,"Fp.sqrt"),e%Mo===Ds?Gs:e%qs===Hs?Ac:e%Ws===gc?Tc(e):Vs(e)}var Ys=(e,t)=>(ot(e,t)&K)===K,Oc=["create","isValid","is0",
"neg","inv","sqrt","sqr","eql","add","sub","mul","pow","div","addN","subN","mulN","sqrN"];function ue(e){if(Pt(e,"field"),
typeof e.ORDER!="bigint")throw new TypeError('param "ORDER" is invalid: expected bigint, got '+typeof e.ORDER);Ae(e.BYTES,
"BYTES"),Ae(e.BITS,"BITS");for(let t of Oc)Ut(e[t],"field."+t);if(e.BYTES<1||e.BITS<1)throw new Error("invalid field: ex\
pected BYTES/BITS > 0");if(e.ORDER<=K)throw new Error("invalid field: expected ORDER > 1, got "+e.ORDER);return e}function _n(e,t,n=!1){ue(e),jn(t,"nums"),yt(n,"passZero");let o=e,r=new Array(t.length).fill(n?o.ZERO:void 0),s=t.reduce(
(a,c,d)=>o.is0(c)?a:(r[d]=a,o.mul(a,c)),o.ONE),i=o.inv(s);return t.reduceRight((a,c,d)=>o.is0(c)?a:(r[d]=o.mul(a,r[d]),o.
mul(a,c)),i),r}function Te(e,t){ue(e);let n=e;Fo(n.ORDER,"FpLegendre");let o=(n.ORDER-K)/Ft,r=n.pow(t,o),s=n.eql(r,n.ONE),i=n.eql(r,n.ZERO),
a=n.eql(r,n.neg(n.ONE));if(!s&&!i&&!a)throw new Error("invalid Legendre symbol result");return s?1:i?0:-1}function Rc(e,t){if(t!==void 0&&ce(t),e<=st)throw new Error("invalid n length: expected positive n, got "+e);if(t!==void 0&&
t<1)throw new Error("invalid n length: expected positive bit length, got "+t);let n=Lo(e);if(t!==void 0&&t<n)throw new Error(
`invalid n length: expected nBitLength (${t}) >= bitLen(n) (${n})`);let o=t!==void 0?t:n,r=Math.ceil(o/8);return{nBitLength:o,
nByteLength:r}}var Fs=new WeakMap,Pn=class{ORDER;BITS;BYTES;isLE;ZERO=st;ONE=K;_lengths;_mod;constructor(t,n={}){if(t<=K)
throw new Error("invalid field: expected ORDER > 1, got "+t);let o;this.isLE=!1,xt(n,{},{BITS:"number",sqrt:"function",isLE:"\
boolean",allowedLengths:"object",modFromBytes:"boolean"});let r=X(n,"BITS"),s=X(n,"sqrt"),i=X(n,"isLE"),a=X(n,"allowedLe\
ngths"),c=X(n,"modFromBytes");typeof r=="number"&&(o=r),typeof s=="function"&&Object.defineProperty(this,"sqrt",{value:s,
enumerable:!0}),typeof i=="boolean"&&(this.isLE=i),a&&(this._lengths=Object.freeze(a.slice())),typeof c=="boolean"&&(this.
_mod=c);let{nBitLength:d,nByteLength:l}=Rc(t,o);if(l>2048)throw new Error("invalid field: expected ORDER of <= 2048 byte\
s");this.ORDER=t,this.BITS=d,this.BYTES=l,Object.freeze(this)}create(t){return ot(t,this.ORDER)}isValid(t){if(typeof t!=
"bigint")throw new TypeError("invalid field element: expected bigint, got "+typeof t);return st<=t&&t<this.ORDER}is0(t){
return t===st}isValidNot0(t){return!this.is0(t)&&this.isValid(t)}isOdd(t){return(t&K)===K}neg(t){return ot(-t,this.ORDER)}eql(t,n){
return t===n}sqr(t){return ot(t*t,this.ORDER)}add(t,n){return ot(t+n,this.ORDER)}sub(t,n){return ot(t-n,this.ORDER)}mul(t,n){
return ot(t*n,this.ORDER)}pow(t,n){return Sc(t,n,this.ORDER)}div(t,n){return ot(t*Us(n,this.ORDER),this.ORDER)}sqrN(t){return t*
t}addN(t,n){return t+n}subN(t,n){return t-n}mulN(t,n){return t*n}inv(t){return Us(t,this.ORDER)}sqrt(t){let n=Fs.get(this);
return n||Fs.set(this,n=Bc(this.ORDER)),n(this,t)}toBytes(t){return this.isLE?Ls(t,this.BYTES):No(t,this.BYTES)}fromBytes(t,n=!1){
ut(t),yt(n,"skipValidation");let{_lengths:o,BYTES:r,isLE:s,ORDER:i,_mod:a}=this;if(o){if(t.length<1||!o.includes(t.length)||
t.length>r)throw new Error("Field.fromBytes: expected "+o+" bytes, got "+t.length);let d=new Uint8Array(r);d.set(t,s?0:d.
length-t.length),t=d}if(t.length!==r)throw new Error("Field.fromBytes: expected "+r+" bytes, got "+t.length);let c=s?de(
t):vn(t);if(a&&(c=ot(c,i)),!n&&!this.isValid(c))throw new Error("invalid field element: outside of range 0..ORDER");return c}invertBatch(t){
return _n(this,t,!0)}cmov(t,n,o){return yt(o,"condition"),o?n:t}};function kn(e,t={}){return Object.freeze(Pn.prototype),
new Pn(e,t)}var qo=BigInt(0),Be=BigInt(1),Ic=BigInt(4),Do=16,zs=128,jc=5,Zs=2**31;function Oe(e){let t=e;if(typeof t!="function")throw new TypeError(
'"Point" expected constructor, got type='+typeof e);Ut(t.fromAffine,"Point.fromAffine"),Ut(t.fromBytes,"Point.fromBytes"),
Ut(t.fromHex,"Point.fromHex"),Pt(t.BASE,"Point.BASE"),Pt(t.ZERO,"Point.ZERO"),ue(t.Fp),ue(t.Fn)}function Ks(e,t){Oe(e),Qs(
t,e);let n=_n(e.Fp,t.map(o=>o.Z));return t.map((o,r)=>e.fromAffine(o.toAffine(n[r])))}function vc(e,t,n=1){if(ce(e,"wind\
owSize"),e<n||e>t)throw new RangeError("invalid window size, expected ["+n+".."+t+"], got W="+e)}function Pc(e,t){let n=e*
(4*t+128);if(n>Zs)throw new RangeError("invalid window size: table would need ~"+Math.ceil(n/2**20)+" MiB, max "+Zs/2**20+
" MiB")}function _c(e,t){if(e!==void 0){Ut(e,"randomBytes");try{let n=e(t);if(!Se(n)||n.length!==t)return}catch{return}return e}}
function Qs(e,t){jn(e,"points"),e.forEach((n,o)=>{if(!(n instanceof t))throw new Error("invalid point at index "+o)})}function kc(e,t,n){
if(!Array.isArray(e))throw new Error("array of scalars expected");e.forEach((o,r)=>{if(!(n===void 0?t.isValid(o):_t(o)&&
o<n))throw new Error("invalid scalar at index "+r)})}var Js=new WeakMap;function Ho(e){return Js.get(e)||1}function Nc(e,t){
let n=e.double(),o=[e];for(let r=1;r<t;r++)o.push(o[r-1].add(n));return o}function $c(e,t){let n=2**t,o=n/2,r=BigInt(n-1),
s=[];for(;e>qo;){let i=0;e&Be&&(i=Number(e&r),i>=o&&(i-=n),e-=BigInt(i)),s.push(i),e>>=Be}return s}function Cc(e,t,n){let o=2**
t,r=o/2,s=BigInt(o-1),i=BigInt(t),a=[];for(let c=0;c<n;c++){let d=Number(e&s);e>>=i,d>r&&(d-=o,e+=Be),a.push(d)}if(e!==qo)
throw new Error("invalid wnaf");return a}function Lc(e,t,n){let o=0;for(let s of n)o=Math.max(o,s.length);let r=e;for(let s=o-
1;s>=0;s--){s!==o-1&&(r=r.double());for(let i=0;i<n.length;i++){let a=n[i][s];if(a){let c=t[i][Math.abs(a)-1>>1];r=r.add(
a<0?c.negate():c)}}}return r}var Nn=class{Point;BASE;ZERO;randomBytes;wnafPrecomputes=new WeakMap;baseCanBeBlinded;bits;constructor(t,n){
Oe(t),this.randomBytes=_c(n,Do),this.Point=t,this.BASE=t.BASE,this.ZERO=t.ZERO,this.bits=t.Fn.BITS}buildWnafTable(t,n,o){
let r=Math.ceil(o/n)+1,s=2**(n-1),i=[],a=t;for(let c=0;c<r;c++){let d=a;for(let l=0;l<s;l++)i.push(d),d=d.add(a);a=i[i.length-
1].double()}return{W:n,bits:o,windows:r,comp:i}}wnafCachedCT(t,n){let{W:o,windows:r,comp:s}=t,i=2**(o-1),a=Cc(n,o,r),c=this.
ZERO,d=this.BASE;for(let l=0;l<r;l++){let h=a[l],p=l*i,m=Math.abs(h)-1,w=s[p];for(let g=1;g<i;g++)w=g===m?s[p+g]:w;let S=w.
negate();h===0?d=d.add(s[p]):c=c.add(h<0?S:w)}return{p:c,f:d}}getWnafPrecomputes(t,n,o,r){let s=this.wnafPrecomputes.get(
n),i=s?.find(a=>a.W===t&&a.bits===o);return i||(i=this.buildWnafTable(n,t,o),typeof r=="function"&&(i={...i,comp:r(i.comp)}),
s||(s=[],this.wnafPrecomputes.set(n,s)),s.push(i)),i}assertPoint(t){if(!(t instanceof this.Point))throw new TypeError('"\
point" expected Point instance, got type='+typeof t)}validateMulInput(t,n){if(this.assertPoint(t),!$o(n,Be,this.Point.Fn.
ORDER))throw new Error("invalid scalar")}runCT(t,n,o,r){let s=Ho(t);return s===1?this.fixedWindowCT(t,n,o):this.wnafCachedCT(
this.getWnafPrecomputes(s,t,o,r),n)}mulCT(t,n,o){return this.validateMulInput(t,n),this.runCT(t,n,this.bits,o)}mulCTBlinded(t,n,o){
if(this.validateMulInput(t,n),this.randomBytes===void 0)throw new Error("randomBytes is required for scalar blinding");let r=this.
Point.Fn.BITS+zs,s=this.randomBytes(Do);if(!Se(s)||s.length!==Do)throw new Error("randomBytes returned invalid byte arra\
y");s[0]=s[0]&63|128;let i=n+vn(s)*this.Point.Fn.ORDER;return this.runCT(t,i,r,o)}fixedWindowCT(t,n,o){let r=jc,s=1<<r,i=Ms(
r),a=new Array(s);a[0]=this.ZERO;for(let l=1;l<s;l++)a[l]=a[l-1].add(t);let c=Math.ceil(o/r),d=this.ZERO;for(let l=c-1;l>=
0;l--){if(l!==c-1)for(let m=0;m<r;m++)d=d.double();let h=Number(n>>BigInt(l*r)&i),p=a[0];for(let m=1;m<s;m++)p=m===h?a[m]:
p;d=d.add(p)}return{p:d,f:d}}shouldBlind(t,n){return this.randomBytes===void 0?!1:n===Be?!0:t!==this.BASE?!1:(this.baseCanBeBlinded===
void 0&&(this.baseCanBeBlinded=this.mulUnsafe(this.BASE,this.Point.Fn.ORDER).is0()),this.baseCanBeBlinded)}mulSecret(t,n,o,r){
return this.shouldBlind(t,o)?this.mulCTBlinded(t,n,r):this.mulCT(t,n,r)}mulUnsafe(t,n,o){if(this.assertPoint(t),!_t(n))throw new Error(
"invalid scalar");let r=Ho(t);if(r===1||n>=this.Point.Fn.ORDER)return Mc(this.Point,[t],[n],!0);let s=this.getWnafPrecomputes(
r,t,this.bits,o);return this.wnafCachedCT(s,n).p}setWindowSize(t,n){this.assertPoint(t),vc(n,this.bits);let o=Math.ceil(
(this.bits+zs)/n)+1;Pc(o*2**(n-1),this.Point.Fp.BYTES),Js.set(t,n),this.wnafPrecomputes.delete(t)}hasWindowSize(t){return Ho(
t)!==1}};function Mc(e,t,n,o=!1){if(Oe(e),Qs(t,e),yt(o,"allowOversized"),kc(n,e.Fn,o?e.Fn.ORDER**Ic:void 0),t.length!==n.
length)throw new Error("arrays of points and scalars must have equal length");let r=t.map(i=>Nc(i,4)),s=n.map(i=>$c(i,4));
return Lc(e.ZERO,r,s)}function Xs(e,t,n){if(t){if(t.ORDER!==e)throw new Error("Field.ORDER must match order: Fp == p, Fn == n");return ue(t),t}else
return kn(e,{isLE:n})}function ti(e,t,n={},o){if(e!=="weierstrass"&&e!=="edwards")throw new Error('expected curve type "\
weierstrass" or "edwards"');if(o===void 0&&(o=e==="edwards"),!t||typeof t!="object")throw new Error(`expected valid ${e}\
 CURVE object`);xt(n);let r=e==="weierstrass"?"b":"d",s={};for(let c of["p","n","h","Gx","Gy","a",r]){let d=X(t,c);d!==void 0&&
(s[c]=d)}for(let c of["p","n","h"]){let d=s[c];if(!(_t(d)&&d!==qo))throw new Error(`CURVE.${c} must be positive bigint`)}
let i=Xs(s.p,X(n,"Fp"),o),a=Xs(s.n,X(n,"Fn"),o);for(let c of["Gx","Gy","a",r])if(!i.isValid(s[c]))throw new Error(`CURVE\
.${c} must be valid field element of CURVE.Fp`);return t=Object.freeze({...t,...s}),{CURVE:t,Fp:i,Fn:a}}function ei(e,t){
return function(o){let r=e(o);return{secretKey:r,publicKey:t(r)}}}var $n=BigInt(0),Re=BigInt(1),Cn=BigInt(2),Uc=BigInt(4),ni=BigInt(8);function Fc(e,t,n,o){let r=e.sqr(n),s=e.sqr(o),i=e.
add(e.mul(t.a,r),s),a=e.add(e.ONE,e.mul(t.d,e.mul(r,s)));return e.eql(i,a)}function oi(e,t={}){xt(t,{},{FpFnLE:"boolean"},
"extraOpts");let n=t,o=ti("edwards",e,n,X(n,"FpFnLE")),{Fp:r,Fn:s}=o,i=o.CURVE,{h:a}=i;if(Te(r,i.a)!==1)throw new Error(
"edwards: CURVE.a must be a square in Fp for complete addition formulas");if(Te(r,i.d)!==-1)throw new Error("edwards: CU\
RVE.d must be a non-square in Fp for complete addition formulas");xt(n,{},{uvRatio:"function",randomBytes:"function"});let c=X(
n,"randomBytes")??ko,d=X(n,"uvRatio"),l=Cn<<BigInt(r.BYTES*8)-Re;if(!r.isLE)throw new RangeError("edwards: Fp must be li\
ttle-endian");if(r.ORDER>=l>>Re)throw new RangeError("edwards: Fp needs a spare top bit for the sign of x, use wider Fp");
function h(O){if(!r.isOdd)throw new Error("Field does not have .isOdd()");return r.isOdd(O)}let p=d===void 0?(O,y)=>{try{
return{isValid:!0,value:r.sqrt(r.div(O,y))}}catch{return{isValid:!1,value:$n}}}:d;if(!Fc(r,i,i.Gx,i.Gy))throw new Error(
"bad curve params: generator point");let m=r.eql(i.a,r.neg(r.ONE))?O=>r.neg(O):r.eql(i.a,r.ONE)?O=>O:O=>r.mul(i.a,O);function w(O,y,x=!1){
let A=x?Re:$n;return Co("coordinate "+O,y,A,r.ORDER),y}function S(O){if(!(O instanceof g))throw new Error("EdwardsPoint \
expected")}class g{static BASE=new g(i.Gx,i.Gy,r.ONE,r.mul(i.Gx,i.Gy));static ZERO=new g(r.ZERO,r.ONE,r.ONE,r.ZERO);static Fp=r;static Fn=s;X;Y;Z;T;constructor(y,x,A,U){
this.X=w("x",y),this.Y=w("y",x),this.Z=w("z",A,!0),this.T=w("t",U),Object.freeze(this)}static CURVE(){return i}static fromAffine(y){
if(y instanceof g)throw new Error("extended point not allowed");let{x,y:A}=y||{};return w("x",x),w("y",A),new g(x,A,r.ONE,
r.mul(x,A))}static fromBytes(y,x=!1){let A=r.BYTES,{a:U,d:C}=i;y=kt(ut(y,A,"point")),yt(x,"zip215");let F=kt(y),N=y[A-1];
F[A-1]=N&-129;let _=de(F),L=x?l:r.ORDER;Co("point.y",_,$n,L);let D=r.sqr(_),q=r.sub(D,r.ONE),W=r.sub(r.mulN(C,D),U),{isValid:b,
value:B}=p(q,W);if(!b)throw new RangeError("bad point: invalid y coordinate");let R=h(B),v=(N&128)!==0;if(!x&&r.is0(B)&&
v)throw new RangeError("bad point: x=0 and x_0=1");return v!==R&&(B=r.neg(B)),g.fromAffine({x:B,y:x?r.create(_):_})}static fromHex(y,x=!1){
return g.fromBytes($s(y),x)}get x(){return this.toAffine().x}get y(){return this.toAffine().y}precompute(y=6,x=!0){return yt(
x,"isLazy"),k.setWindowSize(this,y),x||this.multiply(Cn),this}assertValidity(){let y=this,{a:x,d:A}=i;if(y.is0())throw new RangeError(
"bad point: ZERO");let{X:U,Y:C,Z:F,T:N}=y,_=r.sqr(U),L=r.sqr(C),D=r.sqr(F),q=r.sqr(D),W=r.mul(_,x),b=r.mul(r.add(W,L),D),
B=r.add(q,r.mul(A,r.mul(_,L)));if(!r.eql(b,B))throw new RangeError("bad point: equation left != right (1)");let R=r.mul(
U,C),v=r.mul(F,N);if(!r.eql(R,v))throw new RangeError("bad point: equation left != right (2)")}equals(y){S(y);let{X:x,Y:A,
Z:U}=this,{X:C,Y:F,Z:N}=y,_=r.mul(x,N),L=r.mul(C,U),D=r.mul(A,N),q=r.mul(F,U);return r.eql(_,L)&&r.eql(D,q)}is0(){return this.
equals(g.ZERO)}negate(){return new g(r.neg(this.X),this.Y,this.Z,r.neg(this.T))}double(){let{X:y,Y:x,Z:A}=this,U=r.sqr(y),
C=r.sqr(x),F=r.mul(r.sqr(A),Cn),N=m(U),_=r.addN(y,x),L=r.sub(r.subN(r.sqr(_),U),C),D=r.addN(N,C),q=r.subN(D,F),W=r.subN(
N,C),b=r.mul(L,q),B=r.mul(D,W),R=r.mul(L,W),v=r.mul(q,D);return new g(b,B,v,R)}add(y){S(y);let{d:x}=i,{X:A,Y:U,Z:C,T:F}=this,
{X:N,Y:_,Z:L,T:D}=y,q=r.mul(A,N),W=r.mul(U,_),b=r.mul(r.mulN(F,x),D),B=r.mul(C,L),R=r.sub(r.subN(r.mulN(r.addN(A,U),r.addN(
N,_)),q),W),v=r.subN(B,b),G=r.addN(B,b),Y=r.sub(W,m(q)),f=r.mul(R,v),u=r.mul(G,Y),T=r.mul(R,Y),Q=r.mul(v,G);return new g(
f,u,Q,T)}subtract(y){return S(y),this.add(y.negate())}multiply(y){if(!s.isValidNot0(y))throw new RangeError("invalid sca\
lar: expected 1 <= sc < curve.n");let{p:x,f:A}=k.mulSecret(this,y,a,j);return j([x,A])[0]}multiplyUnsafe(y){if(!s.isValid(
y))throw new RangeError("invalid scalar: expected 0 <= sc < curve.n");return y===$n?g.ZERO:this.is0()||y===Re?this:k.mulUnsafe(
this,y,j)}isSmallOrder(){return this.clearCofactor().is0()}isTorsionFree(){return k.mulUnsafe(this,i.n).is0()}toAffine(y){
let x=this,A=y;if(A!=null&&typeof A!="bigint")throw new TypeError('"invertedZ" expected bigint, got type='+typeof A);let{
X:U,Y:C,Z:F}=x,N=x.is0();A==null&&(A=N?r.create(ni):r.inv(F));let _=r.mul(U,A),L=r.mul(C,A),D=r.mul(F,A);if(N)return{x:r.
ZERO,y:r.ONE};if(!r.eql(D,r.ONE))throw new Error("invZ was invalid");return{x:_,y:L}}clearCofactor(){return a===Re?this:
a===Cn?this.double():a===Uc?this.double().double():a===ni?this.double().double().double():this.multiplyUnsafe(a)}toBytes(){
let{x:y,y:x}=this.toAffine(),A=r.toBytes(x);return A[A.length-1]|=h(y)?128:0,A}toHex(){return Ns(this.toBytes())}toString(){
return`<Point ${this.is0()?"ZERO":this.toHex()}>`}}let j=O=>Ks(g,O),k=new Nn(g,c);return k.bits>=6&&g.BASE.precompute(6),
Object.freeze(g.prototype),Object.freeze(g),g}function ri(e,t,n={}){if(Oe(e),typeof t!="function")throw new Error('"hash" function param is required');let o=t,r=n;xt(
r,{},{adjustScalarBytes:"function",randomBytes:"function",domain:"function",prehash:"function",zip215:"boolean",mapToCurve:"\
function",toMontgomery:"function",toMontgomerySecret:"function"});let s=X(r,"prehash"),{BASE:i,Fp:a,Fn:c}=e;if(!c.isLE)throw new RangeError(
"eddsa: Fn must be little-endian");let d=o.outputLen,l=2*a.BYTES;if(d!==void 0&&(Ae(d,"hash.outputLen"),d!==l))throw new Error(
`hash.outputLen must be ${l}, got ${d}`);let h=X(r,"randomBytes")??ko,p=X(r,"toMontgomery"),m=X(r,"toMontgomerySecret"),
w=X(r,"adjustScalarBytes"),S=w===void 0?b=>b:w,g=X(r,"domain"),j=g===void 0?(b,B,R)=>{if(yt(R,"phflag"),B.length||R)throw new Error(
"Contexts/pre-hash are not supported");return b}:g;function k(b){return c.create(de(b))}function O(b){let B=_.secretKey;
ut(b,_.secretKey,"secretKey");let R=ut(o(b),2*B,"hashedSecretKey"),v=S(R.slice(0,B)),G=R.slice(B,2*B),Y=k(v);return{head:v,
prefix:G,scalar:Y}}function y(b){let{head:B,prefix:R,scalar:v}=O(b),G=i.multiply(v),Y=G.toBytes();return{head:B,prefix:R,
scalar:v,point:G,pointBytes:Y}}function x(b){return y(b).pointBytes}function A(b=Uint8Array.of(),...B){let R=_o(...B);return k(
o(j(R,ut(b,void 0,"context"),!!s)))}function U(b,B,R={}){xt(R,{},{},"options"),b=kt(ut(b,void 0,"message"));let v=X(R,"c\
ontext");v!==void 0&&(v=kt(ut(v,void 0,"context"))),s&&(b=s(b));let{prefix:G,scalar:Y,pointBytes:f}=y(B),u=A(v,G,b),T=i.
multiply(u).toBytes(),Q=A(v,T,f,b),J=c.create(u+Q*Y);if(!c.isValid(J))throw new Error("sign failed: invalid s");let le=_o(
T,c.toBytes(J));return ut(le,_.signature,"result")}let C={zip215:X(r,"zip215")};function F(b,B,R,v=C){xt(v);let G=X(v,"c\
ontext"),Y=X(v,"zip215"),f=Y===void 0?!!C.zip215:Y,u=_.signature;b=kt(ut(b,u,"signature")),B=ut(B,void 0,"message"),R=kt(
ut(R,_.publicKey,"publicKey")),f!==void 0&&yt(f,"zip215"),j(Uint8Array.of(),G===void 0?Uint8Array.of():ut(G,void 0,"cont\
ext"),!!s),s&&(B=s(B));let T=u/2,Q=b.subarray(0,T),J=de(b.subarray(T,u)),le,Qo,Jo;try{le=e.fromBytes(R,f),Qo=e.fromBytes(
Q,f),Jo=i.multiplyUnsafe(J)}catch{return!1}if(!f&&le.isSmallOrder())return!1;let Si=A(G,Q,R,B);return Qo.add(le.multiplyUnsafe(
Si)).subtract(Jo).clearCofactor().is0()}let N=a.BYTES,_={secretKey:N,publicKey:N,signature:2*N,seed:N};function L(b){return b=
b===void 0?h(_.seed):b,ut(b,_.seed,"seed")}function D(b){return Se(b)&&b.length===_.secretKey}function q(b,B){B!==void 0&&
yt(B,"zip215");try{return!!e.fromBytes(b,B===void 0?C.zip215:B)}catch{return!1}}let W={getExtendedPublicKey:y,randomSecretKey:L,
isValidSecretKey:D,isValidPublicKey:q,toMontgomery(b){if(p===void 0)throw new Error("Montgomery conversion is not suppor\
ted for this curve");return p(e.fromBytes(b))},toMontgomerySecret(b){if(m===void 0)throw new Error("Montgomery conversio\
n is not supported for this curve");return m(b)}};return Object.freeze(_),Object.freeze(W),Object.freeze({keygen:ei(L,x),
getPublicKey:x,sign:U,verify:F,utils:W,Point:e,lengths:_})}var Wo=BigInt(1),si=BigInt(2);var Dc=BigInt(5),Hc=BigInt(8),Go=BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed"),qc={p:Go,n:BigInt(
"0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"),h:Hc,a:BigInt("0x7ffffffffffffffffffffffffffffffff\
fffffffffffffffffffffffffffffec"),d:BigInt("0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3"),Gx:BigInt(
"0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a"),Gy:BigInt("0x6666666666666666666666666666666666666\
666666666666666666666666658")};function Wc(e){let t=BigInt(10),n=BigInt(20),o=BigInt(40),r=BigInt(80),s=Go,a=e*e%s*e%s,c=wt(
a,si,s)*a%s,d=wt(c,Wo,s)*e%s,l=wt(d,Dc,s)*d%s,h=wt(l,t,s)*l%s,p=wt(h,n,s)*h%s,m=wt(p,o,s)*p%s,w=wt(m,r,s)*m%s,S=wt(w,r,s)*
m%s,g=wt(S,t,s)*l%s;return{pow_p_5_8:wt(g,si,s)*e%s,b2:a}}function ci(e){return e[0]&=248,e[31]&=127,e[31]|=64,e}var ii=BigInt(
"19681161376707505956807079304988542015446066515923890162744021073123829784752");function Gc(e,t){let n=Go,o=ot(t*t*t,n),
r=ot(o*o*t,n),s=Wc(e*r).pow_p_5_8,i=ot(e*o*s,n),a=ot(t*i*i,n),c=i,d=ot(i*ii,n),l=a===e,h=a===ot(-e,n),p=a===ot(-e*ii,n);
return l&&(i=c),(h||p)&&(i=d),Ys(i,n)&&(i=ot(-i,n)),{isValid:l||h,value:i}}var Vo=oi(qc,{uvRatio:Gc}),ai=Vo.Fp;function Vc(e){
let{y:t}=e;return ai.toBytes(ai.div(Wo+t,Wo-t))}function Yc(e){let t=Vo.Fp.BYTES;return ct(e,t),ci(ro(e.subarray(0,t))).
slice(0,t)}function zc(e){return ri(Vo,ro,Object.assign({adjustScalarBytes:ci,toMontgomery:Vc,toMontgomerySecret:Yc,zip215:!0},e))}
var Yo=zc({});It();oe();oe();var di="suiprivkey",ui="qpzry9x8gf2tvdw0s3jn54khce6mua7l",Zc=[996825010,642813549,513874426,1027748829,705979059],Xc=6;
function li(e){let t=e.trim(),n=/^[A-Za-z0-9+/]{44}$/.test(t)?Uint8Array.fromBase64(t):Kc(t.toLowerCase());if(n[0]!==Mt)
throw new TypeError("Invalid key: the ledger accepts only Ed25519 keys.");return n.subarray(1)}function Kc(e){let t=new RegExp(
`^${di}1([${ui}]{59})$`).exec(e)?.[1];if(t===void 0)throw new TypeError("Invalid key: expected suiprivkey1\u2026, or the base\
64 form of a zero byte and 32 bytes.");let n=Array.from(t,s=>ui.indexOf(s)),o=Array.from(di,s=>s.charCodeAt(0));if(Qc([...o.
map(s=>s>>5),0,...o.map(s=>s&31),...n])!==1)throw new TypeError("Invalid key: its checksum is wrong, so it may have a ty\
po.");let r=n.slice(0,-Xc).reduce((s,i)=>s+i.toString(2).padStart(5,"0"),"");return Uint8Array.from(r.match(/.{8}/g)??[],
s=>Number.parseInt(s,2))}function Qc(e){return e.reduce((t,n)=>Zc.reduce((o,r,s)=>t>>25+s&1?o^r:o,(t&33554431)<<5^n),1)}var zo=32,Ie=class e{address;#t;#n;constructor(t){this.#t=Uint8Array.from(t),this.#n=Yo.getPublicKey(this.#t),this.address=
ne(this)}static generate(){return new e(ar(zo))}static fromSeed(t){if(t.length!==zo)throw new RangeError(`A seed has ${zo}\
 bytes, not ${t.length}.`);return new e(t)}static parse(t){return new e(li(t))}export(){return Rt([Uint8Array.of(Mt),this.#t]).
toBase64()}getKeyScheme(){return"ED25519"}getPublicKey(){return{toRawBytes:()=>this.#n.slice()}}sign(t){return Promise.resolve(
Yo.sign(t,this.#t))}};Qt();var Jc=1024,hi="This is not a wallet's key file. Choose a file that this page or the command walrus generate-wallet has \
saved.",fi="This is a server's key, with which its S3 or its gateway keeps other people's files. It does not belong in a\
 page.";function pi(){let e=Ie.generate(),t=URL.createObjectURL(new Blob([`${e.export()}
`],{type:"application/octet-stream"}));return $("a",{href:t,download:"wallet.key"}).click(),URL.revokeObjectURL(t),e.address}
async function mi(e,t,n){if(/^(buckets|gateway\.account)\.key$/.test(e.name))throw new tt(fi);if(/\.(protocol|network)\.key$/.
test(e.name))throw new tt("This is a storage node's key, which does not belong in a page.");if(e.size>Jc)throw new tt(hi);
let o=td(await e.text());if(n.includes(o.address))throw new tt(fi);let r=(await Kt(t)).find(s=>s.account===o.address);if(r)
throw new tt(`This key controls the storage node ${bt(r.name)}. Use it only with the command, not in a page.`);return o}
function td(e){try{return Ie.parse(e)}catch(t){throw t instanceof TypeError?new tt(hi,{cause:t}):t}}Ot();Xt();Io();var Zo="walrus-wallet-unanswered:",ed=500,nd=3e4,od=I({bytes:z,done:z,isVote:it,height:M(V)});function yi(e,t,n,{header:o,
height:r},s){let i=Zo+t.digest.toHex(),a=JSON.stringify({bytes:t.bytes.toBase64(),done:n.done,isVote:n.isVote??!1,height:r});
return Rs(Ee(t.digest),o,n),localStorage.setItem(i,a),bi(e,i,a,s)}async function Xo(e,t){let n=Object.entries(localStorage).
filter(([r])=>r.startsWith(Zo)),o=[];for(let[r,s]of n)o.push((await bi(e,r,s,t)).text);return o.length>0?o.join(" "):void 0}
async function bi(e,t,n,o){let r=Bt(n,od),s=Ee(Uint8Array.fromHex(t.slice(Zo.length)));for(let i=ed;;i=Math.min(2*i,nd)){
let a=await rd(e,s,r);if(a)return localStorage.removeItem(t),Is(s,a),a;o(),await new Promise(c=>setTimeout(c,i))}}async function rd(e,t,n){
try{return wi(await nn(e,"transactions",Uint8Array.fromBase64(n.bytes)),n)}catch(o){let r=vo(o);return r===void 0?void 0:
sd(e,t,n,r)}}async function sd(e,t,n,o){let r={isDone:!1,text:ae(o,n.isVote)};if(o!=="EExpiredTransaction"&&o!=="EWrongN\
once")return r;try{let s=await Yr(e,t,(n.height??0)+1);return s==="unknown"?{isDone:void 0,text:ms}:s==="absent"?r:wi(s,
n)}catch{return}}function wi({reason:e,cost:t,height:n},{done:o,isVote:r}){if(e===void 0)return{isDone:!0,text:o,height:n};
let s=t.other>0n?`Only the fee of ${at(t.other)} was spent.`:"Nothing was spent.";return{isDone:!1,text:`${ae(e,r)} ${s}`,
height:n}}var Ln=class{#t=new CSSStyleSheet;#n;#e;#o=!0;constructor(){document.adoptedStyleSheets.push(this.#t),document.getElementById(
"components-reconnect-modal")?.addEventListener("components-reconnect-state-changed",t=>{this.#o=t instanceof CustomEvent&&
t.detail.state==="hide",this.#s()})}show(t,n){this.#n=t,this.#e=n,this.#t.replaceSync(`[data-account]:not([data-account=\
"${n}"]) { display: none !important; }`),this.#s()}#s(){!this.#o||!document.querySelector(".wallet-notice")||this.#n?.invokeMethodAsync(
"ShowAccount",this.#e??null)}};Xt();Qt();At();Ro();async function xi(e,t,n){let{networkId:o,epoch:r,fees:s,head:i}=await re(e,void 0),a=await se(e,t,0,void 0);if(!a?.balance)
throw new tt(`${jo} It needs some even for a transaction without a fee.`);let c={networkId:o,sender:t,nonce:a.nonce,expiryEpoch:r+
1},{staked:d}=n.transaction,l=await gi(e,n,c);Ue(a.balance,d,s);let h=2n*(l.cost.other-d),p=h>gn?h:gn,m=xn({...c,maxFee:h>
0n?p:void 0},s?.defaultMaxFee),{maxFee:w}=m,S=w===void 0?l:await gi(e,n,m),g=S.cost.storage+S.cost.write,j=[...g>0n?[["S\
torage, at today's price",at(g)]]:[],["Fee",w===void 0?"none":`${at(S.cost.other-d)}, and at most ${at(w)}`]];return{header:m,
height:i.height??0,effect:n.describe(S),costs:j}}async function gi(e,t,n){let o=await e.retries(void 0).run(()=>nn(e,"si\
mulate",t.transaction.toBytes(n)));if(o.reason!==void 0)throw new tt(ae(o.reason,t.isVote??!1));return o}var Ko="The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.",
id="An earlier transaction has not been answered yet. Wait for its outcome at the top of the page.",Un=class{#t;#n=new Ln;#e;#o;#s;#r=!1;constructor(t){
this.#t=t,js(()=>this.#p())}async attach(t,n){if(this.#e={panel:t,page:n},this.#u(),this.#r)return;let o=await this.#d(()=>Xo(
this.#t,()=>this.#i(Ko))).catch(Tn);o!==void 0&&this.#i(o)}async act(t,n,o){let r=this.#o;if(!r||document.querySelector(
"dialog.wallet"))return;let s=new Bn,i=this.#r?Mn(id):await this.#a(t,o,r.account,r.fileName,s).catch(a=>Mn(Tn(a)));i&&(s.
showOutcome(i),i.isDone&&n.reset())}async#a(t,n,o,r,s){let i=this.#t,a=()=>{s.showProgress(Ko),this.#i(Ko)},c=await this.#d(
()=>this.#c(a));if(c)return c;let d=await Ss(t,{gateway:i,owner:o.address,fields:n}),l=await xi(i,o.address,d),h=Os(l.header,
d),p=["walrus",...d.command,"--wallet",r,"--url",i.url.href.replace(/\/$/,"")];if(await s.ask(d.title,l,p.map(ys).join("\
 ")))return this.#d(async()=>{let m=await this.#c(a);if(m)return m;if(h())return Mn("This was sent already, from another\
 tab. It was not sent again.");s.showProgress("Sending the transaction.");let w=await yi(i,await d.transaction.sign(l.header,
o),d,l,a);return this.#i(w.text),w})}async#c(t){let n=await Xo(this.#t,t);if(n!==void 0)return this.#i(n),Mn(`Nothing ne\
w was sent, because an earlier transaction has been answered only now. ${n}`)}async#d(t){this.#r=!0;try{return await t()}finally{
this.#r=!1}}#l(){this.#s=pi(),this.#i("Your browser downloads the new key as wallet.key. Open that file to see its addre\
ss. Keep a copy: whoever has the file has the WAL, and nobody can replace it.")}async#f(t){try{this.#o={account:await mi(
t,this.#t,this.#e?.panel.serverAccounts??[]),fileName:t.name}}catch(o){this.#i(Tn(o));return}let n=this.#s!==void 0&&this.#s!==
this.#o.account.address;this.#s=void 0,this.#i(n?"The wallet is open. This is another key than the one that you have jus\
t created.":"The wallet is open."),this.#u()}#h(){this.#o=void 0,this.#i("The wallet is closed."),this.#u()}#u(){if(!this.#e)
return;let{panel:t,page:n}=this.#e,o=this.#o?.account.address;o===void 0?t.showClosed(r=>{this.#f(r)},()=>this.#l()):t.showOpen(
o,()=>this.#h()),this.#n.show(n,o),this.#p()}#p(){Ps(this.#o&&this.#e?Rn(this.#e.panel.networkId,this.#o.account.address):
[])}#i(t){this.#e?.panel.say(t)}};function Mn(e){return{isDone:!1,text:e}}var ad=3e4,Ei;function ep(e,t,n,o){let r=new Le(e),s=cd(o);if(s!==void 0){r.showObstacle(s);return}Ei??=dd(n),Ei.attach(
r,t)}function cd(e){if(!isSecureContext)return"This page has no wallet, because it was not loaded over HTTPS or from thi\
s computer. Anybody on the way could change it and take your key. Use HTTPS, or the walrus command.";if(!("fromHex"in Uint8Array))
return"This page has no wallet, because this browser is too old. Use Chrome 140, Firefox 133, Safari 18.2 or a later one\
.";if(e.some(t=>URL.canParse(t)&&new URL(t).origin===location.origin))return"This page has no wallet, because stored web\
 pages are served from the same host and port, and could take your key. Use the walrus command, or ask the operator to g\
ive the dashboard an address of its own."}function dd(e){let t=new Un(new Yt(e,{maxAttempts:2,timeout:ad}));return ur(),
document.addEventListener("submit",n=>{let o=n.target;if(!(o instanceof HTMLFormElement)||o.dataset.wallet===void 0)return;
n.preventDefault();let r=new Map([...new FormData(o,n.submitter)].map(([s,i])=>[s,String(i)]));t.act(o.dataset.wallet,o,
r)}),t}export{ep as attach};
/*! Bundled license information:

@noble/curves/utils.js:
@noble/curves/abstract/modular.js:
@noble/curves/abstract/curve.js:
@noble/curves/abstract/edwards.js:
@noble/curves/ed25519.js:
  (*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) *)
*/
