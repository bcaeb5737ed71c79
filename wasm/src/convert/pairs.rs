//! A plain object, or a `Map`, of values by name.

use js_sys::{Array, Map, Object};
use serde::{
    Deserialize, Deserializer,
    de::{DeserializeOwned, Error},
};
use serde_wasm_bindgen::{from_value, preserve};
use wasm_bindgen::{JsCast, JsValue};

/// In JavaScript's order, in which no name is there twice.
#[derive(Clone, Debug)]
pub struct Pairs<V>(pub Vec<(String, V)>);

impl<V> Default for Pairs<V> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

/// Not by `deserialize_map`, which takes whatever an array holds for a pair: at a `null` JavaScript throws through the module.
impl<'de, V: DeserializeOwned> Deserialize<'de> for Pairs<V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let entries = entries(&preserve::deserialize(deserializer)?);
        let pair = |entry: JsValue| {
            let entry: Array = entry.unchecked_into();
            let name: String = from_value(entry.get(0)).map_err(D::Error::custom)?;
            let value = from_value(entry.get(1)).map_err(|_| D::Error::custom(format!("`{name}` takes a text")))?;
            Ok((name, value))
        };
        let entries = entries.ok_or_else(|| D::Error::custom("expected an object of values by name"))?;
        entries.iter().map(pair).collect::<Result<_, _>>().map(Self)
    }
}

fn entries(of: &JsValue) -> Option<Array> {
    if of.is_instance_of::<Map>() {
        return Some(Array::from(of));
    }
    (of.is_object() && matches!(js_sys::try_iter(of), Ok(None))).then(|| Object::entries(of.unchecked_ref()))
}
